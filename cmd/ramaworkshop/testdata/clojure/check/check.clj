;; Checks the output of explain --clojure without Rama. TestClojureReader runs it.
(require 'clojure.math 'clojure.set 'clojure.string)
(load-file "prelude.clj")
(alias 'ws 'workshop.prelude)

(defn forms [file]
  (binding [*read-eval* false]
    (with-open [r (java.io.PushbackReader. (clojure.java.io/reader file :encoding "UTF-8"))]
      (vec (take-while #(not= ::eof %) (repeatedly #(read {:eof ::eof} r)))))))

(defn nodes [form] (tree-seq coll? seq form))
(defn symbols [form] (filter symbol? (nodes form)))
(defn variable? [sym] (re-find #"^(\*.|%(?!self$)|\$\$)" (name sym)))
(def rama-names (set (remove variable? (symbols (forms "rama-names")))))

(defn static-method? [sym]
  (let [c (some-> (namespace sym) symbol resolve)]
    (and (class? c) (some #(= (name sym) (.getName %)) (.getMethods c)))))

(defn in-clojure? [sym]
  (or (special-symbol? sym) (static-method? sym) (resolve sym)))

(defn bound-by
  "Returns the part of a form that binds local symbols."
  [form]
  (cond
    (map? form) (:index-var form)
    (sequential? form)
    [(drop-while #(not (and (keyword? %) (.endsWith (name %) ">"))) (if (seq? form) (rest form) form))
     (case (first form)
       (fn defn deframafn deframaop defgenerator defdepotpartitioner defmodule defrecord <<query-topology)
       (first (filter vector? form))
       (<<ramafn <<ramaop) (take 2 (rest form))
       (let loop<-) (take-nth 2 (second form))
       anchor> (second form)
       (declare-depot declare-tick-depot declare-object declare-pstate mirror-depot mirror-pstate mirror-query
        recursive-path)
       (nth form 2)
       nil)]))

(defn defined-by [[head sym]]
  (cond-> [sym] (= head 'defrecord) (conj (symbol (str "->" sym)))))

(defn unresolved [[ns-form & body]]
  (let [required (set (map str (symbols ns-form)))]
    (distinct
      (for [[form defined] (map vector body (rest (reductions into #{} (map defined-by body))))
            :let [known (into defined (symbols (map bound-by (nodes form))))]
            sym (symbols form)
            :let [prefix (namespace sym)]
            :when (not (or (known sym) (= prefix "no-equivalent") (static-method? sym)
                           (and (or (nil? prefix) (required prefix))
                                (or (rama-names sym) (in-clojure? sym)))))]
        sym))))

(defn keys-of [form]
  (cond
    (map? form) (concat (keys form)
                        (for [[k v] form :when (symbol? k)] v)
                        (for [v (:keys form)] (keyword (subs (name v) 1))))
    (seq? form) (case (first form)
                  (keypath must) (rest form)
                  (get contains? assoc dissoc) (take 1 (drop 2 form))
                  (get-in assoc-in select-keys submap) (first (filter vector? form))
                  defrecord (map keyword (last form))
                  nil)
    (keyword? form) [form]))

(defn keys-in-two-forms [body]
  (let [ks (set (mapcat keys-of (nodes body)))]
    (sort (filter #(and (string? %) (ks (keyword %))) ks))))

(doseq [file *command-line-args*
        :let [all (forms file)]]
  (println file (count all) (vec (unresolved all)) (vec (keys-in-two-forms (rest all)))))

(let [text (apply max-key count (filter string? (nodes (forms "text.clj"))))]
  (println (vec (.toArray (.codePoints text)))))

(println (vec (remove in-clojure? (forms "core-names"))))
