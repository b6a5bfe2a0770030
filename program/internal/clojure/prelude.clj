;; The operations of ramaworkshop's package ops that Clojure lacks, or that return other results in Clojure. Each has
;; the name and the arguments that it has in Go. A List is a vector, sets and maps are visited in sorted order, strings
;; consist of code points, and a key that is a keyword counts as a string.
(ns workshop.prelude
  (:require [clojure.set :as set] [clojure.string :as string])
  (:import [java.math MathContext RoundingMode]
           [java.time Instant OffsetDateTime ZoneOffset]
           [java.time.format DateTimeFormatter DateTimeParseException]
           [java.util Arrays UUID]
           [java.util.regex Pattern]))

(defn- check [ok? message] (when-not ok? (throw (ex-info message {}))))
(defn key-name [k] (if (keyword? k) (name k) k))
(defn field [k] (if (string? k) (keyword k) k))
(defn- code-points [^String s] (.toArray (.codePoints s)))

;;; Types and order

(defn- kind [x]
  (condp instance? x
    Boolean "Bool", Double "Double", Number "Long", String "String", UUID "UUID", clojure.lang.IRecord "Record",
    java.util.List "List", java.util.Set "Set", java.util.Map "Map"
    (cond (nil? x) "nil", (bytes? x) "Bytes", :else "function")))

(defn TypeName [x] ; a record's name has a suffix such as -2 if Clojure uses the name itself
  (if (record? x) (string/replace (.getSimpleName (class x)) #"-\d+$" "") (kind x)))
(defn IsMap [x] (= (kind x) "Map"))

(declare ToList Get)
(def ^:private rank (zipmap ["nil" "Bool" "Long" "Double" "String" "Bytes" "UUID" "List" "Set" "Map" "Record"] (range)))

(defn Compare [a b]
  (let [by-kind (- (rank (kind a)) (rank (kind b)))]
    (long (Long/signum
            (cond
              (and (number? a) (number? b) (not (== a b))) (compare a b)
              (not= by-kind 0) by-kind
              (string? a) (Arrays/compare (ints (code-points a)) (ints (code-points b)))
              (bytes? a) (Arrays/compareUnsigned (bytes a) (bytes b))
              (uuid? a) (compare (str a) (str b))
              (or (nil? a) (boolean? a) (number? a)) (compare a b)
              (not= (TypeName a) (TypeName b)) (compare (TypeName a) (TypeName b))
              :else (or (some #{-1 1} (map Compare (ToList a) (ToList b))) (- (count a) (count b))))))))

(defn- order [a b]
  (check (or (every? number? [a b]) (every? string? [a b])) "expected two numbers or two strings")
  (if (number? a) (compare a b) (Compare a b)))
(defn Lt [a b] (< (order a b) 0))
(defn Le [a b] (<= (order a b) 0))
(defn Gt [a b] (> (order a b) 0))
(defn Ge [a b] (>= (order a b) 0))
(defn Min [& xs] (reduce #(if (Gt %1 %2) %2 %1) xs))
(defn Max [& xs] (reduce #(if (Lt %1 %2) %2 %1) xs))

;;; Lists

(defn ToList [x]
  (let [entries #(mapv (fn [[k v]] [(key-name k) v]) x)]
    (case (kind x)
      "String" (mapv #(Character/toString (int %)) (code-points x))
      "Set" (vec (sort Compare x))
      "Map" (vec (sort-by first Compare (entries)))
      "Record" (entries)
      (vec x))))

(defn Count [x] (long (count (if (string? x) (code-points x) x))))
(defn Nth [x i] (when (some? x) (nth (ToList x) i)))
(defn First [x] (first (ToList x)))
(defn Second [x] (second (ToList x)))
(defn Last [x] (peek (ToList x)))
(defn Seq [x] (not-empty (ToList x)))
(defn Rest [x] (if-let [xs (Seq x)] (subvec xs 1) []))
(defn Next [x] (not-empty (Rest x)))
(defn Slice [x & bounds] (let [part (apply subvec (ToList x) bounds)] (if (string? x) (apply str part) (into [] part))))
(defn Take [x n] (Slice x 0 (min n (Count x))))
(defn Drop [x n] (Slice x (min n (Count x))))
(defn TakeLast [x n] (Slice x (max 0 (- (Count x) n))))
(defn DropLast [x n] (Slice x 0 (max 0 (- (Count x) n))))
(defn Concat [& xs] (into [] (mapcat ToList) xs))
(defn Prepend [x v] (into [v] x))
(defn InsertAt [x i v] (Concat (Slice x 0 i) [v] (Slice x i)))
(defn RemoveAt [x i] (Concat (Slice x 0 i) (Slice x (inc i))))
(defn Reverse [x] (vec (reverse (ToList x))))
(defn Sort [x] (vec (sort Compare (ToList x))))
(defn SortBy [x k] (vec (sort-by #(Get % k) Compare (ToList x))))
(defn Distinct [x] (into [] (distinct) (ToList x)))
(defn Flatten [x] (vec (flatten (ToList x))))
(defn Chunks [x n] (check (pos? n) "the size must be positive") (mapv vec (partition-all n (ToList x))))
(defn Zip [x y] (mapv vector (ToList x) (ToList y)))
(defn Repeat [v n] (check (>= n 0) "the count must not be negative") (vec (repeat n v)))
(defn RangeList [from to] (vec (range from to)))
(defn RandomElem [x] (some-> (Seq x) rand-nth))
(defn Shuffle [x] (shuffle (ToList x)))
(defn IndexOf [x v]
  (if (string? x)
    (some->> (string/index-of x v) (subs x 0) Count)
    (first (keep-indexed #(when (= %2 v) %1) x))))

;;; Maps and sets

(defn- outside? [x i] (and (vector? x) (int? i) (not (<= 0 i (count x))))) ; Clojure truncates an index to 32 bits
(defn Get [x k & [default]] (if (outside? x k) default (get x (if (set? x) (key-name k) k) default)))
(defn GetIn [x ks & [default]] (reduce #(let [v (Get %1 %2 ::none)] (if (= v ::none) (reduced default) v)) x ks))
(defn Assoc [x k v]
  (check (if (record? x) (contains? x k) (not (outside? x k))) (str "no such field or index: " k))
  (assoc x k v))
(defn AssocIn [x ks v] (Assoc x (nth ks 0) (if (next ks) (AssocIn (Get x (first ks)) (next ks) v) v)))
(defn Contains [x v]
  (case (kind x)
    ("String" "List") (some? (IndexOf x v))
    ("Map" "Record") (or (contains? x v) (and (string? v) (not (sorted? x)) (contains? x (keyword v))))
    (contains? x v)))
(defn Conj [x & vs] (reduce #(conj (if (or (nil? %1) (seq? %1)) (vec %1) %1) %2) x vs))
(defn ToMap [x] (into {} (if (set? x) (ToList x) x)))
(defn Dissoc [m k] (dissoc (if (record? m) (ToMap m) m) k))
(defn Merge [& ms] (reduce into {} ms))
(defn MapKeys [m] (mapv first (ToList m)))
(defn MapVals [m] (mapv second (ToList m)))
(defn ZipMap [ks vs] (zipmap (ToList ks) (ToList vs)))
(defn Frequencies [x] (frequencies (ToList x)))
(defn ToSet [x] (if (set? x) x (set (ToList x))))
(defn Union [& sets] (apply set/union (map set sets)))
(defn Intersection [& sets] (apply set/intersection (map set sets)))
(defn Difference [& sets] (apply set/difference (map set sets)))
(defn in-key-order [m] (into (sorted-map-by Compare) (ToList m)))

;;; Numbers

(defn Div [a b]
  (check (not (zero? b)) "division by zero")
  (if (and (int? a) (int? b) (zero? (rem a b))) (quot a b) (/ (double a) (double b))))
(defn Sum [x] (reduce + 0 (ToList x)))
(defn Avg [x] (when (seq x) (/ (reduce + 0.0 (ToList x)) (count x))))
(defn MinOf [x] (some->> (Seq x) (apply Min)))
(defn MaxOf [x] (some->> (Seq x) (apply Max)))
(defn Sign [x] (long (compare x 0)))
(defn Floor [x] (if (int? x) x (long (Math/floor x))))
(defn Ceil [x] (if (int? x) x (long (Math/ceil x))))
(defn Round [x] (.longValueExact (.setScale (bigdec x) 0 RoundingMode/HALF_UP)))
(defn Sqrt [x] (check (>= x 0) "the argument must not be negative") (Math/sqrt x))
(defn Pow [x n]
  (if (and (int? x) (nat-int? n))
    (reduce * 1 (repeat (min n (+ 64 (mod n 2))) x)) ; only -1, 0 and 1 survive 64 multiplications
    (let [power (Math/pow x n)]
      (check (not (or (NaN? power) (and (zero? x) (neg? n)))) "the result is not a real number")
      power)))
(defn ShiftRight [x n] (check (<= 0 n 63) "the shift count must be from 0 to 63") (bit-shift-right x n))
(defn ShiftLeft [x n] (check (= x (ShiftRight (bit-shift-left x n) n)) "overflow") (bit-shift-left x n))

;;; Text

(defn- show-double [x]
  (let [exact (BigDecimal. (Math/abs (double x)))
        ^BigDecimal shortest (->> (range 1 18)
                                  (map #(.stripTrailingZeros (.round exact (MathContext. % RoundingMode/HALF_EVEN))))
                                  (filter #(== (parse-double (str %)) (abs x)))
                                  first)
        exponent (- (.precision shortest) (.scale shortest) 1)]
    (str (when (neg? (Double/compare x 0.0)) "-")
         (if (<= -4 exponent 5)
           (.toPlainString (.setScale shortest (int (max 1 (.scale shortest)))))
           (str (.toPlainString (.scaleByPowerOfTen shortest (- exponent))) (format "e%+03d" exponent))))))

(defn- escape [s]
  (let [c (first (code-points s))]
    (if-let [letter ({7 \a 8 \b 9 \t 10 \n 11 \v 12 \f 13 \r 34 \" 92 \\} c)]
      (str \\ letter)
      (format (cond (< c 0x80) "\\x%02x", (< c 0x10000) "\\u%04x", :else "\\U%08x") c))))

(defn Show [x]
  (let [elements #(string/join " " (map Show (ToList x)))
        entries #(string/join ", " (for [[k v] (ToList x)] (str (% k) ": " (Show v))))]
    (case (kind x)
      "nil" "nil"
      "Double" (cond (NaN? x) "NaN", (infinite? x) (if (pos? x) "+Inf" "-Inf"), :else (show-double x))
      "String" (str \" (string/replace x #"[\"\\]|[^\pL\pM\pN\pP\pS ]" escape) \")
      "Bytes" (apply str "0x" (map #(format "%02x" %) x))
      "List" (str "[" (elements) "]")
      "Set" (str "#{" (elements) "}")
      "Map" (str "{" (entries Show) "}")
      "Record" (str (TypeName x) "{" (entries str) "}")
      (str x))))

(defn Str [& xs] (apply str (map #(if (or (nil? %) (string? %)) % (Show %)) xs)))
(defn Join [xs separator] (string/join separator (map Str (ToList xs))))
(defn Upper [s] (apply str (map #(Character/toString (Character/toUpperCase (int %))) (code-points s))))
(defn Lower [s] (apply str (map #(Character/toString (Character/toLowerCase (int %))) (code-points s))))
(defn Trim [s] (or (re-find #"(?Us)\S(?:.*\S)?" s) ""))
(defn TrimPrefix [s prefix] (if (string/starts-with? s prefix) (subs s (count prefix)) s))
(defn TrimSuffix [s suffix] (if (string/ends-with? s suffix) (subs s 0 (- (count s) (count suffix))) s))
(defn Replace [s old new] (check (seq old) "the string to search for is empty") (string/replace s old new))
(defn Words [s] (vec (re-seq #"(?U)\S+" s)))
(defn Lines [s] (mapv #(TrimSuffix (TrimSuffix % "\n") "\r") (re-seq #"[^\n]*\n|[^\n]+" s)))
(defn Split [s separator] (if (= separator "") (ToList s) (string/split s (re-pattern (Pattern/quote separator)) -1)))
(defn ParseLong [s] (some-> (re-matches #"[+-]?\d+" s) parse-long))
(defn ParseDouble [s]
  (let [digits (string/replace s #"(?<=\d)_(?=\d)" "")]
    (condp re-matches digits
      #"(?i)\+?inf(inity)?" ##Inf
      #"(?i)-inf(inity)?" ##-Inf
      #"(?i)nan" ##NaN
      #"[+\-.\d]\S*[.\d]|\d" (when-let [x (parse-double digits)] (when-not (infinite? x) x))
      nil)))
(defn ParseUUID [s]
  (let [plain (case (count s) 38 (subs s 1 37), 45 (string/replace s #"(?i)^urn:uuid:" "")
                32 (string/replace s #"(.{8})(.{4})(.{4})(.{4})" "$1-$2-$3-$4-"), s)]
    (some-> (re-matches #"\p{XDigit}{8}(?:-\p{XDigit}{4}){3}-\p{XDigit}{12}" plain) parse-uuid)))

;;; Time

(defn FormatTime [millis]
  (let [time (.atOffset (Instant/ofEpochMilli millis) ZoneOffset/UTC)]
    (check (<= 0 (.getYear time) 9999) "the year must be from 0 to 9999")
    (.format time (DateTimeFormatter/ofPattern "uuuu-MM-dd'T'HH:mm:ss.SSSX"))))
(defn ParseTime [s]
  (when-let [[_ date time] (re-matches #"(\d{4}-\d\d-\d\d)(T\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:\d\d))?" s)]
    (try (-> (str date (or time "T00:00:00Z")) (string/replace "," ".") OffsetDateTime/parse .toInstant .toEpochMilli)
         (catch DateTimeParseException _ nil))))
(defn UUIDMillis [^UUID id] (when (= (.version id) 7) (unsigned-bit-shift-right (.getMostSignificantBits id) 16)))

;;; Tasks and helpers

(defn Hash [x] (long (hash x))) ; neither the workshop's hash nor that of Rama's partitioners
(defn num-tasks [module-instance-info] (long (.getNumTasks module-instance-info)))
(defn check-schedulable [nil-id? time-type]
  (check (and (not nil-id?) (= time-type "Long")) "a scheduled item needs an ID, and a time that is a Long"))
(def Bytes (class (byte-array 0)))
