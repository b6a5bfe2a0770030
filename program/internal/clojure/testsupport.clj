(defn matches?
  "Is like =, but :any in the expected value stands for anything."
  [want got]
  (cond
    (= want :any) true
    (and (double? want) (NaN? want)) (and (double? got) (NaN? got))
    (bytes? want) (and (bytes? got) (= (seq want) (seq got)))
    (vector? want) (and (instance? java.util.List got) (= (count want) (count got))
                        (every? true? (map matches? want got)))
    (map? want) (and (if (record? want) (instance? (class want) got) (instance? java.util.Map got))
                     (= (set (keys want)) (set (keys got)))
                     (every? (fn [[k v]] (matches? v (get got k))) want))
    :else (= want got)))

(defn expect
  "Repeats a read for up to 10 seconds until it matches, because topologies may still be at work."
  [where want read]
  (loop [tries 100]
    (let [got (read)]
      (if (or (matches? want got) (zero? tries))
        (is (matches? want got) where)
        (do (Thread/sleep 100) (recur (dec tries)))))))
