;; Loads exported projects, with stand-ins for Rama's names. This compiles the records, the stubs and the tests, and reads
;; the dataflow code. TestClojureProjects runs it.
(require 'clojure.string 'clojure.test)

(doseq [lib '[com.rpl.rama com.rpl.rama.path com.rpl.rama.aggs com.rpl.rama.ops com.rpl.rama.test]]
  (create-ns lib)
  (dosync (alter @#'clojure.core/*loaded-libs* conj lib)))

(doseq [sym (map symbol (distinct (clojure.string/split-lines (slurp "rama-names"))))
        :let [lib ({nil 'com.rpl.rama "rtest" 'com.rpl.rama.test "ops" 'com.rpl.rama.ops} (namespace sym))]
        :when (and lib (not (.contains (name sym) ".")) (not (resolve sym)))]
  (if (.startsWith (name sym) "def")
    (.setMacro (intern lib sym (fn [_ _ defined & _] `(def ~defined))))
    (intern lib (symbol (name sym)) (fn [& _]))))

(load-file (str (first *command-line-args*) "/src/workshop/prelude.clj"))
(doseq [dir *command-line-args*]
  (run! remove-ns '[workshop workshop-test])
  (try
    (assert (= 'defproject (first (read-string (slurp (str dir "/project.clj"))))))
    (load-file (str dir "/src/workshop.clj"))
    (load-file (str dir "/test/workshop_test.clj"))
    (catch Throwable e (println dir (ex-message e) (ex-message (ex-cause e))))))

;; The last project is export.go. The test of its stub fails until the stub is written, and written correctly.
(doseq [shout [@(resolve 'workshop/go-shout) identity #(str % "!")]]
  (intern 'workshop 'go-shout shout)
  (let [seen (atom (sorted-set))]
    (binding [clojure.test/report #(swap! seen conj (:type %))]
      ((:test (meta (resolve 'workshop-test/go-shout-test)))))
    (prn @seen)))
(prn (map (partial (resolve 'workshop-test/matches?) [{:a :any :b 1}]) [[{:a 2 :b 1}] [{:a 2 :b 2}] [{:b 1}] []]))
(assert ((resolve 'workshop-test/matches?) ##NaN (Double/parseDouble "NaN")))
