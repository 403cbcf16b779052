#!/usr/bin/env bash
# Founds a consortium of four members and an auditor on this machine, trades, and stops it.
# Each folder in consortium/ stands for one organisation's machines, and each cp for a hand-over.
set -euo pipefail

jar="${JAR:-$(cd "$(dirname "$0")" && pwd)/target/settlement.jar}"
port="${BASE_PORT:-7000}"
members=(acme globex hooli initech)
service=(--service com.example.settlement.SettlementService --classpath "$PWD/consortium/settlement.jar")
gateway=""

fail() { echo "$*" >&2; exit 1; }
step() { printf '\n== %s\n' "$*"; }
refused() { ! "$@" || fail "This should have been refused: $*"; }
call() { lockstep call "$1/client-desk" "${@:2}"; }
# Three of the four members must agree.
approve() { for member in acme globex hooli; do lockstep approve "$member" "$1" --yes | tail -n 1; done; }
stop() {
  [ -z "$gateway" ] || kill "$gateway" || true
  for member in "${members[@]}"; do [ ! -f "$member/cluster.yaml" ] || lockstep down "$member"; done
}

command -v lockstep >/dev/null || fail "Put the lockstep command on the PATH; see ../README.md."
[ -f "$jar" ] || fail "There is no $jar; run 'mvn package' first."
[ ! -e consortium ] || fail "The folder consortium exists; delete it to start afresh."
mkdir consortium
cp "$jar" consortium/settlement.jar
cd consortium
trap stop EXIT

step "Each member makes its keys, and hands over one public file"
public=""
for id in 0 1 2 3; do
  lockstep replica-keygen "${members[id]}" $id --organisation "${members[id]}" --host 127.0.0.1 --base-port $((port + 10 * id))
  public+="${public:+,}${members[id]}/replica-$id/public.yaml"
done
lockstep init acme --managers members --ledger --parameter cycle=PT5S --join "$public"
for member in globex hooli initech; do cp acme/cluster.yaml "$member/"; done
for member in "${members[@]}"; do
  lockstep up "$member" "${service[@]}"
  lockstep client-cert "$member" desk --role writer
done

step "The members admit an auditor, which runs no replica"
mkdir auditors
cp acme/cluster.yaml auditors/
lockstep client-authority auditors --organisation auditors
lockstep organisation acme auditors --authority auditors/authority/certificate.pem --roles reader,auditor --propose
approve 1
lockstep grant acme role:auditor audit --propose
approve 2
cp hooli/views auditors/
lockstep client-cert auditors desk --role reader,auditor
lockstep keyring new-key auditors --propose
approve 3
lockstep trust auditors/client-desk trust.yaml

step "acme sells bonds to globex: delivery versus payment"
offer() {
  call acme offer '{"number": "'"$1"'", "buyer": "globex", "security": "acme/bond", "quantity": 10, "price": '"$2"',
    "terms": {"readers": ["globex", "auditors"], "value": {"reference": "desk 4", "fee": 25}},
    "customer": {"subject": "c-17", "value": {"name": "Ada Lovelace", "address": "12 Mill Lane"}}}'
}
accept() {
  call globex accept --receipt "$2" '{"trade": {"seller": "acme", "number": "'"$1"'"},
    "customer": {"subject": "k-3", "value": {"name": "Bob Noyce", "address": "1 Quay Street"}}}'
}
call acme issue '{"name": "bond", "quantity": 100}'
offer 1 90000
accept 1 settled.receipt
offer 2 5000000
refused accept 2 refused.receipt
call globex holding '"acme/bond"'

step "A third party checks both receipts, with nothing but the trust file"
lockstep ledger verify --trust trust.yaml settled.receipt
refused lockstep ledger verify --trust trust.yaml refused.receipt

step "globex follows its feed over HTTP, until the timer has netted the cycle"
lockstep gateway globex/client-desk --listen $((port + 50)) >gateway.log 2>&1 &
gateway=$!
feed() { curl -sf --noproxy '*' -H @globex/client-desk/gateway.header "http://127.0.0.1:$((port + 50))/v1/events/feed?times=true"; }
for _ in {1..60}; do
  feed >feed.json 2>/dev/null && grep -q Netted feed.json && break
  sleep 1
done
grep -o '"time":"[^"]*","value":{"amount[^}]*}' feed.json || fail "The feed has no netting; see consortium/gateway.log."

step "Each organisation opens only what is sealed for it"
trade='{"seller": "acme", "number": "1"}'
opened() { echo "$1 opens:" $(call "$1" trade "$trade" | grep -o '"value":{[^}]*}'); }
opened acme
opened globex
opened auditors
refused call hooli trade "$trade"
refused grep -r -e Lovelace -e 'desk 4' hooli

step "acme erases its customer"
lockstep keyring backup acme acme-keyring-backup
lockstep erase acme c-17
opened acme

step "The members switch to version 2, which can cancel an offer"
refused call acme cancel '"2"'
lockstep view upgrade-service acme --propose
approve 4
call acme cancel '"2"'

step "The auditor executes the whole history again"
lockstep ledger mirror auditors/client-desk auditors/mirror --commands
lockstep ledger audit auditors/mirror --trust trust.yaml "${service[@]}"

step "Done"
