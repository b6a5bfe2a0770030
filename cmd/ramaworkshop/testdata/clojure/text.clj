;; A reading aid: the Go code in the syntax of Rama's Clojure API.
;; It was not run on Rama, and may need changes to compile there.
;; Clients and go- functions must use each key in the form shown here:
;; as a :keyword or as a "string".

(ns workshop
  (:require
    [com.rpl.rama :refer :all]
    [com.rpl.rama.path :refer :all]
    [com.rpl.rama.aggs :as aggs]
    [com.rpl.rama.ops :as ops]))

;; This key is spelled differently as a keyword, so a computed key does
;; not match it.
(defrecord Odd [a_20_b_29_])

;; Go function at text.go:21:8:
;;
;; func() string {
;;   return `line
;; ") (println "not code")`
;; }
(defn go-fn [& args]
  (throw (ex-info "go-fn is not written yet" {})))

(deframafn _nil [*a_20_b]
  (:> *a_20_b))

(deframafn _nil-2 [{*x_3b_y "x;y"}]
  (:> (hash-set *x_3b_y *x_3b_y "*x;y")))

(defn partition-key [data]
  (get data "\") (exit"))

(defmodule _9_20_lives_29__20__28_launch {:module-name
                                          "9 lives) (launch"}
  [setup topologies]
  (declare-depot setup *d (hash-by partition-key))

  (let [s (stream-topology topologies "s")]
    (<<sources s
      (source> *d :> *v_23_=_28_x_29_)
      ;; The Go string is not valid UTF-8, so U+FFFD replaces its
      ;; invalid bytes. Use a byte array.
      (println "quote \" backslash \\ newline \n return \r escape \u001b[2J bidi \u202e byte � 😀 \udb40\udc01")
      (println (->Odd "x")
               ;; Clojure compares byte arrays by identity, also as
               ;; keys and elements.
               (byte-array [0 -56])
               1e+21 -0.5
               {"1st" nil "a:b" true :ok false})
      (go-fn)
      (_nil (_nil-2 *v_23_=_28_x_29_)))))
