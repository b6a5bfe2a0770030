;; A reading aid: the Go code in the syntax of Rama's Clojure API.
;; It was not run on Rama, and may need changes to compile there.
;; Clients and go- functions must use each key in the form shown here:
;; as a :keyword or as a "string".
;; ws/NAME is ops.NAME, where Clojure's function could give another
;; result. "explain --clojure-project DIR" writes its definition.
;;
;; no-equivalent/ marks a name that has no known equivalent in Rama:
;;   OnClose (the object's method close)
;;   SubSource.Default
;;   SortedMapRange.Max
;;   Walker (Specter has walker)

(ns workshop
  (:require
    [com.rpl.rama :refer :all]
    [com.rpl.rama.path :refer :all]
    [com.rpl.rama.aggs :as aggs]
    [com.rpl.rama.ops :as ops]
    [workshop.prelude :as ws]))

(defrecord Order [user cents])
(defrecord Refund [user])

;; Go function at everything.go:22:1:
;;
;; func normalize(name string) string {
;;   return strings.TrimSpace(name)
;; }
(defn go-normalize [& args]
  (throw (ex-info "go-normalize is not written yet" {})))

;; Go function at everything.go:50:42:
;;
;; func(_ any, n int) int { return n - 1 }
(defn go-fn [& args]
  (throw (ex-info "go-fn is not written yet" {})))

;; Go function at everything.go:53:36:
;;
;; func(task int) any { return map[string]int{} }
(defn go-fn-2 [& args]
  (throw (ex-info "go-fn-2 is not written yet" {})))

;; Go function at everything.go:53:92:
;;
;; func(any) {}
(defn go-fn-3 [& args]
  (throw (ex-info "go-fn-3 is not written yet" {})))

;; Go function at everything.go:63:21:
;;
;; func(n int, key any) int { return len(key.(string)) % n }
(defn go-fn-4 [& args]
  (throw (ex-info "go-fn-4 is not written yet" {})))

;; Go function at everything.go:73:11:
;;
;; strings.ToUpper
(defn go-ToUpper [& args]
  (throw (ex-info "go-ToUpper is not written yet" {})))

;; Go function at everything.go:93:39:
;;
;; above(3)
;;
;; func above(limit int) func(int) bool { return func(n int) bool { return n > limit } }
(defn go-above [& args]
  (throw (ex-info "go-above is not written yet" {})))

;; Go function at everything.go:99:9:
;;
;; func(ctx context.Context, n int) int { return n }
(defn go-fn-5 [& args]
  (throw (ex-info "go-fn-5 is not written yet" {})))

;; Go function at everything.go:39:31:
;;
;; func(emit Emitter, s string) {
;;   for _, r := range s {
;;     emit("", string(r))
;;   }
;; }
;; To emit several values, or several times, write this as a deframaop.
(defn go-letters [& args]
  (throw (ex-info "go-letters is not written yet" {})))

;; Go function at everything.go:134:33:
;;
;; func(n int, word string) int { return max(n, len(word)) }
(defn go-fn-6 [& args]
  (throw (ex-info "go-fn-6 is not written yet" {})))

(deframaop route [*n]
  (<<if (neg? *n)
    (:bad> "negative")
    (else>)
    (:> *n)))

(deframafn fact [*n]
  (<<if (zero? *n)
    (:> 1)
    (else>)
    (:> (* *n (%self (dec *n))))))

(defdepotpartitioner last-partitioner [data num-partitions]
  (go-fn data num-partitions))

(def +combiner
  (combiner * :init-fn (fn [] 1) :flush-required? true))

(defgenerator subbatch [sums-pstate]
  (batch<- [*u *best]
    (sums-pstate :> *u *s)
    (+group-by *u
      (aggs/+max *s :> *best))))

(def +accumulator
  (accumulator
    (fn [& args] (term (fn [current] (apply go-fn-6 current args))))
    :init-fn (fn [] 0)))

(defmodule Shop
  [setup topologies]
  (declare-depot setup *orders (hash-by :user))
  (declare-depot setup *names
    (hash-by go-normalize)
    {:migration (depot-migration "trim" ws/Trim)})
  (declare-depot setup *last last-partitioner)
  (declare-depot setup *audit :disallow {:global? true})
  (declare-tick-depot setup *tick 60000)
  ;; Rama takes a constant here, and does not call a function for each
  ;; task. For state per task, return a TaskGlobalObject, and create
  ;; the state in its prepareForTask.
  (declare-object setup *cache
    (go-fn-2 (no-equivalent/OnClose go-fn-3)))
  ;; News is defined elsewhere. Check its namespace, and whether its
  ;; keys are keywords or strings.
  (mirror-depot setup *news "workshop/News" "*news")
  ;; Bank is defined elsewhere. Check its namespace, and whether its
  ;; keys are keywords or strings.
  (mirror-pstate setup $$rates "workshop/Bank" "$$rates")
  (mirror-query setup *rate-query "workshop/Bank" "rate")
  (set-launch-depot-dynamic-option! setup "*audit"
    "depot.max.entries.per.partition" 1000)

  ;; Rama can rerun finished records, so keep handlers idempotent.
  (let [s (stream-topology topologies "core")]
    (declare-pstate
      s
      $$users
      {String (fixed-keys-schema
                {:log (map-schema Long Object
                                  {:subindex-options
                                   {:track-size? false}})
                 :name String
                 :orders (vector-schema Order {:subindex? true})
                 :tags #{String}
                 :totals {String Long}})}
      {:key-partitioner go-fn-4})
    (declare-pstate
      s
      $$total
      Long
      {:global? true :private? true :initial-value 0})
    (declare-pstate
      s
      $$prices
      {String (migrated (fixed-keys-schema {:cents Long})
                        "v2" identity
                        [(fixed-key-additions #{:cents})
                         (fixed-key-removals #{:euros})])})

    (<<sources s
      (source> *orders
               {:start-from (offset-ago 2 :days)
                :retry-mode :all-after
                :ack-return-agg aggs/+sum}
               :> *record)
      (<<subsource *record
        (case> Order :> {:keys [*user *cents] :as *order})
        (go-normalize *user :> *name)
        (go-ToUpper *user :> *loud)
        (<<ramafn %f__1
          [*v__]
          (:> (- *v__ *cents)))
        (local-transform>
          [(keypath *user)
           (multi-path
             [:name (termval *name)]
             [:orders AFTER-ELEM (termval (->Order *loud 5))]
             [(keypath :totals "all")
              (nil->val 0)
              (term (partial + *cents))]
             [(keypath :totals "debt") (nil->val 0) (term %f__1)])]
          $$users)
        (ack-return> *cents)

        (case> Refund :> {*who :user})
        (local-transform>
          [(must *who) :tags (set-elem "vip") NONE>]
          $$users)

        (no-equivalent/SubSource.Default)
        (throw! (ex-info "unknown record" {})))
      (|global)
      (aggs/+count $$total)
      ;; Commit the writes first: Rama's append does not wait for them.
      (|direct (ops/current-task-id))
      (depot-partition-append! *audit
        {:at (System/currentTimeMillis) "two words" #{1 2.0}}
        nil)

      (source> *names
               {:source-id "a"
                :start-from :beginning
                :ack-return-agg (combiner ws/Max)}
               :> *user)
      (select>
        [(keypath *user)
         :log
         (sorted-map-range-from 3 {:max-amt 5 :inclusive? false})
         MAP-VALS
         (pred (partial instance? Long))
         (pred go-above)]
        $$users
        {:allow-yield? true}
        :> *n)
      (local-select>
        [(keypath *user)
         (submap [:name :tags])
         (selected? :name (view ws/Take 1) (pred= "a"))]
        $$users)
      (local-select>
        [(keypath *user)
         :log
         (sorted-map-range 1 9
           {no-equivalent/SortedMapRange.Max 2 :inclusive-end? true})
         (no-equivalent/Walker int?)]
        $$users)
      (<<switch (mod *n 2)
        (case> 0)
        (|shuffle)

        (default>)
        (|custom dec))
      (<<cond
        (case> (> *n ##Inf))
        (|all)

        (default>)
        (|hash$$ $$rates *user))
      ;; Async: Rama takes a CompletableFuture, so the function must
      ;; start the work and return one. Only here does a stream commit
      ;; the event's earlier writes first. One user reports that in
      ;; Rama they stay invisible during the wait and are dropped if it
      ;; times out, and that no later record of the topology starts on
      ;; that task meanwhile. To commit the writes, put a partitioner
      ;; before the call.
      (completable-future> (go-fn-5 *n) :> *same)
      (invoke-query *rate-query *same :> *rate)
      (<<shadowif *rate nil? 1)
      (route (fact *rate) :> *ok :bad> <bad> *why)
      (anchor> <ok>)
      (<<branch <bad>
        (println (go-letters *why)))
      (hook> <ok>)
      (<<atomic
        (loop<- [*i 0 :> *j]
          (filter> (< *i 3))
          (:> *i)
          (continue> (inc *i))))
      (<<ramafn %twice
        [*v]
        (:> (ws/Join (ws/Repeat *v 2) "")))
      ;; Clojure visits a set or a map in no particular order, and a
      ;; string as characters.
      (local-select> (view %twice) *user :> [*a *b])
      (assert!
        (and> *a
              (or> *b
                   (ifexpr (ws/num-tasks (ops/module-instance-info))
                           1 nil)))
        "empty")))

  (let [mb (microbatch-topology topologies "stats")]
    (declare-pstate mb $$sales {String java.util.List})
    (declare-pstate mb $$top java.util.List {:global? true})
    (declare-pstate mb $$ids Long {:private? true :initial-value 0})

    (<<sources mb
      (source> *orders :> %mb)
      (<<batch
        (%mb :> {:keys [*user *cents]})
        (|hash *user)
        (+compound $$sales
          {*user [(aggs/+count)
                  (aggs/+sum *cents :new-val> *sum)
                  (+combiner *cents)]})
        (materialize> *user *sum :> $$sums))
      (<<batch
        (subbatch $$sums :> *user *best)
        (|global)
        ;; aggs.TopMonotonic: in Rama, an element replaces an older one
        ;; with the same ID. Here the better ranked one is kept, so the
        ;; result does not depend on the number of tasks. In a Batch,
        ;; the list is also sorted and pruned inside a Compound, where
        ;; Rama leaves it unsorted.
        (aggs/+top-monotonic [3]
          $$top
          [*user *best]
          :+options {:id-fn first :sort-val-fn last}))
      (local-transform> (term inc) $$ids)
      (local-select> STAY $$ids :> *count__2)
      (+ (* *count__2 (ws/num-tasks (ops/module-instance-info)))
         (ops/current-task-id)
         :> *id)))

  (<<query-topology topologies "best"
    [*words :> *result]
    ;; Clojure visits a set or a map in no particular order, and a
    ;; string as characters.
    (ops/explode *words :> *word)
    (|origin)
    (+accumulator *word :> *n)
    (+compound {*word {:n (aggs/+count)}} :> *counts)
    (identity [*n *counts] :> *result))

  (<<query-topology topologies "least"
    [*numbers :> *n]
    (ops/explode *numbers :> *n)
    (|origin)
    (aggs/+limit [1]
      *n :+options {:sort *n :reverse? true :index-var *rank})))
