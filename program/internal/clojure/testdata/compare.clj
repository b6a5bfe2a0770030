;; Evaluates the cases that TestCompositions writes, and prints the number and the result of each one that differs.
(require 'clojure.math 'clojure.set 'clojure.string)
(load-file "prelude.clj")
(alias 'ws 'workshop.prelude)

(defrecord Item [name count])
(defmacro or> [& xs] `(or ~@xs))
(defmacro ifexpr [& xs] `(if ~@xs))

(defn plain
  "Removes the one intended difference: a key may be a keyword. A sequence or an Integer is a difference."
  [x]
  (cond
    (record? x) [:record (mapv plain (vals x))]
    (map? x) [:map (count x) (into {} (for [[k v] x] [(if (keyword? k) (name k) (plain k)) (plain v)]))]
    (set? x) [:set (count x) (set (map plain x))]
    (vector? x) (mapv plain x)
    (or (seq? x) (instance? Integer x)) [:unexpected x]
    :else x))

(with-open [in (java.io.PushbackReader. (clojure.java.io/reader *in*))]
  (loop [n 0]
    (if-let [[want code] (read {:eof nil} in)]
      (let [[got error] (try [(plain ((eval (list `fn [] code))))] (catch Exception e [:error e]))]
        (when (or (not= want got) (instance? clojure.lang.Compiler$CompilerException error))
          (prn n got (some-> error ex-message)))
        (recur (inc n)))
      (println "evaluated" n))))
