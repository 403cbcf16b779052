;; A contract for tests of messages, replies and queries. It does what its message says.
;;
;; instantiate, migrate   store the message under "s", the script
;; execute                stores the message under "l" and its caller under "i", and returns the message as its result.
;;                        If that starts with {"w it is a query instead, whose answer is stored under "q"
;; reply                  stores the reply under "r", and returns the script
;; query                  passes the message to query_chain, and aborts with the answer
;;
;; A message of under three bytes stands for the script.
(module
  (import "env" "abort" (func $abort (param i32)))
  (import "env" "db_read" (func $db_read (param i32) (result i32)))
  (import "env" "db_write" (func $db_write (param i32 i32)))
  (import "env" "query_chain" (func $query_chain (param i32) (result i32)))
  (memory (export "memory") 100)
  (global $free (mut i32) (i32.const 64))
  ;; A region, and the empty response that it holds.
  (data (i32.const 16) "\1c\00\00\00\09\00\00\00\09\00\00\00{\"ok\":{}}")

  (func (export "interface_version_8"))
  (func (export "deallocate") (param i32))
  (func $allocate (export "allocate") (param $bytes i32) (result i32) (local $region i32)
    (local.set $region (global.get $free))
    (i32.store (local.get $region) (i32.add (local.get $region) (i32.const 12)))
    (i32.store offset=4 (local.get $region) (local.get $bytes))
    (global.set $free (i32.add (i32.load (local.get $region)) (local.get $bytes)))
    (local.get $region))

  (func $key (param $letter i32) (result i32) (local $region i32)
    (local.set $region (call $allocate (i32.const 1)))
    (i32.store offset=8 (local.get $region) (i32.const 1))
    (i32.store8 offset=12 (local.get $region) (local.get $letter))
    (local.get $region))
  (func $store (param $letter i32) (param $value i32) (result i32)
    (call $db_write (call $key (local.get $letter)) (local.get $value))
    (i32.const 16))
  (func $script (result i32) (call $db_read (call $key (i32.const 0x73))))
  (func $meant (param $message i32) (result i32)
    (if (result i32) (i32.lt_u (i32.load offset=8 (local.get $message)) (i32.const 3))
      (then (call $script))
      (else (local.get $message))))

  (func (export "instantiate") (param i32 i32 i32) (result i32) (call $store (i32.const 0x73) (local.get 2)))
  (func (export "migrate") (param i32 i32 i32) (result i32)
    (drop (call $store (i32.const 0x69) (local.get 2)))
    (call $store (i32.const 0x73) (local.get 1)))
  (func (export "execute") (param i32) (param $info i32) (param $message i32) (result i32)
    (if (i32.eq (i32.load8_u offset=14 (local.get $message)) (i32.const 0x77))
      (then (return (call $store (i32.const 0x71) (call $query_chain (local.get $message))))))
    (drop (call $store (i32.const 0x6c) (local.get $message)))
    (drop (call $store (i32.const 0x69) (local.get $info)))
    (call $meant (local.get $message)))
  (func (export "reply") (param i32 i32) (result i32)
    (drop (call $store (i32.const 0x72) (local.get 1)))
    (call $script))
  (func (export "query") (param i32 i32) (result i32)
    (call $abort (call $query_chain (call $meant (local.get 1))))
    (unreachable)))
