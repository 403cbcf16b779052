;; Misbehaves in the way that the second byte of its message selects, as in "a".
;; An execution first writes a key, so that a test can see whether the write was undone.
(module
  (import "env" "db_read" (func $read (param i32) (result i32)))
  (import "env" "db_write" (func $write (param i32 i32)))
  (import "env" "db_scan" (func $scan (param i32 i32 i32) (result i32)))
  (import "env" "db_next" (func $next (param i32) (result i32)))
  (import "env" "abort" (func $abort (param i32)))
  (import "env" "query_chain" (func $chain (param i32) (result i32)))
  (memory (export "memory") 1)
  (table 1 funcref)
  (elem (i32.const 0) $indirect)
  (global $free (mut i32) (i32.const 4096))
  (global $reenters (mut i32) (i32.const 0))

  ;; Regions at 16 to 96, and their bytes from 256 on.
  (data (i32.const 16) "\00\01\00\00\09\00\00\00\09\00\00\00")
  (data (i32.const 32) "\20\01\00\00\18\00\00\00\18\00\00\00")
  (data (i32.const 48) "\40\01\00\00\01\00\00\00\01\00\00\00")
  (data (i32.const 64) "\f0\ff\ff\ff\20\00\00\00\20\00\00\00")
  (data (i32.const 80) "\60\01\00\00\0d\00\00\00\0d\00\00\00")
  (data (i32.const 96) "\80\01\00\00\0e\00\00\00\0e\00\00\00")
  (data (i32.const 256) "{\"ok\":{}}")
  (data (i32.const 288) "{\"ok\":{\"messages\":[{}]}}")
  (data (i32.const 320) "k")
  (data (i32.const 352) "{\"ok\":\"MQ==\"}")
  (data (i32.const 384) "{\"error\":\"no\"}")

  (func (export "interface_version_8"))
  (func (export "deallocate") (param i32))
  (func (export "allocate") (param $size i32) (result i32) (local $region i32)
    (if (global.get $reenters) (then (drop (call $read (i32.const 48)))))
    (local.set $region (global.get $free))
    (global.set $free (i32.add (local.get $region) (i32.add (local.get $size) (i32.const 12))))
    (i32.store (local.get $region) (i32.add (local.get $region) (i32.const 12)))
    (i32.store offset=4 (local.get $region) (local.get $size))
    (i32.store offset=8 (local.get $region) (i32.const 0))
    (local.get $region))

  (func $direct (call $direct))
  (func $indirect (call_indirect (i32.const 0)))
  (func $wide (local i64 i64 i64 i64 i64 i64 i64 i64 i64 i64 i64 i64 i64 i64 i64 i64))

  (func $misbehave (param $message i32) (result i32) (local $n i32)
    (block $z (block $s (block $r (block $q (block $p (block $o (block $n (block $m (block $l (block $k
    (block $j (block $i (block $h (block $g (block $f (block $e (block $d (block $c (block $b (block $a
      (br_table $a $b $c $d $e $f $g $h $i $j $k $l $m $n $o $p $q $r $s $z
        (i32.sub (i32.load8_u offset=1 (i32.load (local.get $message))) (i32.const 97))))
      ;; a: an endless loop
      (loop $again (br $again)))
      ;; b, c: endless recursion
      (call $direct))
      (call $indirect))
      ;; d: a NaN
      (i32.store (i32.const 0) (i32.reinterpret_f32 (f32.div (f32.const 0) (f32.const 0)))))
      ;; e: all the memory that there is
      (loop $again (drop (memory.grow (i32.const 8))) (br $again)))
      ;; f: long copies
      (drop (memory.grow (i32.const 100)))
      (loop $again (memory.copy (i32.const 65536) (i32.const 65537) (i32.const 6000000)) (br $again)))
      ;; g: long fills
      (drop (memory.grow (i32.const 100)))
      (loop $again (memory.fill (i32.const 65536) (i32.const 1) (i32.const 6000000)) (br $again)))
      ;; h: a region outside the memory
      (return (i32.const 64)))
      ;; i: a message for another contract
      (return (i32.const 32)))
      ;; j: endless writes of new keys
      (loop $again
        (i32.store (i32.const 256) (local.tee $n (i32.add (local.get $n) (i32.const 1))))
        (call $write (i32.const 16) (i32.const 48))
        (br $again)))
      ;; k: a panic
      (call $abort (i32.const 48)))
      ;; l: an import that is not served
      (drop (call $chain (i32.const 48))))
      ;; m: recursion through the host
      (global.set $reenters (i32.const 1))
      (drop (call $read (i32.const 48))))
      ;; n: a load just behind memory that has grown
      (drop (memory.grow (i32.const 2)))
      (drop (i32.load (i32.const 196606)))
      (return (i32.const 16)))
      ;; o: a division by zero
      (drop (i32.div_u (i32.const 1) (local.get $n))))
      ;; p: endless calls of a function with many locals
      (loop $again (call $wide) (br $again)))
      ;; q: endless iterators
      (loop $again (global.set $free (i32.const 4096))
        (drop (call $next (call $scan (i32.const 0) (i32.const 0) (i32.const 2)))) (br $again)))
      ;; r: a result that is not JSON
      (return (i32.const 48)))
      ;; s: an error
      (return (i32.const 96)))
    (i32.const 16))

  (func (export "instantiate") (param i32 i32 i32) (result i32) (i32.const 16))
  (func (export "execute") (param i32 i32 i32) (result i32)
    (call $write (i32.const 48) (i32.const 48))
    (call $misbehave (local.get 2)))
  (func (export "query") (param i32 i32) (result i32)
    (drop (call $misbehave (local.get 1)))
    (i32.const 80)))
