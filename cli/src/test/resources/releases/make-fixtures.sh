#!/usr/bin/env bash
# Writes the folders that the Release*Test classes open, with the jar of release 0.3 or later.
# Usage: make-fixtures.sh JAR OUT [FIXTURE]...
# Without names it writes each fixture that the release has and OUT lacks. Never replace a committed one.
# It needs Linux, a JDK, etcdctl and the ports 6700 to 6799. The keys are for tests only.
set -euo pipefail
export LC_ALL=C.UTF-8
jar=$(realpath "$1")
mkdir -p "$2"
out=$(realpath "$2")
shift 2
port=6700 # ReleaseFolders moves this range to free ports
root=$(realpath "$(dirname "$0")/../../../../..")
fabric=$root/apps/fabric/core/src/test/resources/fabric
work=$(mktemp -d)

# A program and not a function, because "diversity rotate" calls it too.
# The first quotas follow the heap, and must fit that of the tests.
mkdir "$work/bin"
printf '#!/usr/bin/env bash\nexec java -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar %q "$@"\n' "$jar" >"$work/bin/lockstep"
chmod +x "$work/bin/lockstep"
PATH=$work/bin:$PATH

clean_up() {
  local file pid
  while read -r file; do
    pid=$(cut -d' ' -f1 "$file")
    if [[ $(readlink "/proc/$pid/cwd") == "$work"/* ]]; then kill -9 "$pid"; fi
  done < <(find "$work" -name '*.pid')
  rm -rf "$work"
}
trap clean_up EXIT

# Release 0.5 brought typed services, and version 2 of contracts and secrets.
since_05() { [[ $(jar tf "$jar") == *dev/lockstep/typed/* ]]; }
period() { sed -i -E "s/^(  period:) [0-9]+/\1 $2/" "$1/cluster.yaml"; }
puts() { for i in $(seq "$1" "$2"); do echo "put key$i värde$i"; done; }
put() { puts "$1" "$2" | lockstep kv kv --timeout 120 >/dev/null; }
checkpoints() { find g/replica-0/data -name '*.ckpt' | sort; }

# Runs an init command for the group g, on the fixture's store.
found() {
  lockstep "$@" g --base-port "$port" "${store[@]}"
  period g 10
}

# Calls a function with 1, 2, ... until a checkpoint of g holds its writes, and then once more, so that
# the last write is only in the log. The file "count" gets the number of calls.
write_past_checkpoint() {
  local n=1 before
  "$1" 1
  before=$(checkpoints)
  while [ "$(checkpoints)" = "$before" ]; do "$1" $((++n)); done
  "$1" $((++n))
  echo "$n" >count
}

# 30 keys in the backup and 40 in the group; each replica has checkpoints, and decisions behind them.
write_kv() {
  lockstep init kv --base-port "$port" --durability memory
  period kv 16
  lockstep up kv --service kv --timeout 300
  put 1 30
  lockstep backup kv/replica-0 backup
  # The address stays in the chain of views, so it is one that no test listens on.
  lockstep view kv --timeout 300 add --service kv --host 127.0.0.77 --base-port $((port + 40))
  lockstep up kv --service kv --timeout 20 || true # does not wait for a learner
  lockstep view kv --timeout 300 promote 4
  lockstep view kv --timeout 300 remove 4
  lockstep client-cert kv revoked
  lockstep view kv --timeout 300 revoke revoked
  lockstep view kv --timeout 300 set-limits --request-timeout 1s
  put 31 40
  lockstep down kv
  rm -rf kv/replica-4
}

put_key() { lockstep kv g put "key$1" "värde$1"; }

# The large values fill a segment, so the checkpoint has an image of the index.
write_kv_on_disk() {
  found init --replicas 1
  lockstep up g --service kv --timeout 300
  for i in $(seq 500); do printf 'large%s\t%010000d\n' "$i" "$i"; done >"$work/large.txt"
  lockstep kv g load "$work/large.txt"
  lockstep kv g delete large500
  write_past_checkpoint put_key
  lockstep backup g/replica-0 backup
  lockstep down g
}

add_entry() { lockstep map g add list "värde$1"; }
write_map() {
  found init --replicas 1
  lockstep up g --service map --timeout 300
  printf '%s\n' 'put list first' 'put other a b c' 'remove other 1' | lockstep map g
  write_past_checkpoint add_entry
  lockstep down g
}

write_ledger() {
  found init --replicas 1 --ledger
  lockstep up g --service kv --timeout 300
  lockstep trust g trust.yaml
  echo deed >deed
  lockstep ledger append g deed
  lockstep ledger mirror g mirror --commands
  write_past_checkpoint put_key
  lockstep down g
}

spend() { lockstep notary commit g --tx "$(printf %064d "$1")" --input "$(printf %064d 0):$1" --receipt "$1.tlog-proof"; }
write_notary() {
  found notary init --replicas 1
  lockstep up g --timeout 300
  lockstep trust g trust.yaml
  write_past_checkpoint spend
  lockstep down g
}

ctl() { ETCDCTL_API=3 etcdctl --endpoints "127.0.0.1:$((port + 90))" --command-timeout 60s --dial-timeout 60s "$@"; }
put_revision() { ctl put key "värde$1" && sleep 0.3; }
write_etcd() {
  found etcd init --replicas 1
  lockstep up g --timeout 300
  lockstep etcd gateway "$PWD/g/client" --listen "127.0.0.1:$((port + 90))" &
  echo $! >gateway.pid
  ctl put deleted once
  ctl del deleted
  ctl put leased long --lease "$(ctl lease grant 3000000000 | cut -d' ' -f2)"
  write_past_checkpoint put_revision
  lockstep down g
  kill "$(cat gateway.pid)"
  wait
}

# The keys from "m" on have moved from g to h.
put_on_both() { printf '%s\n' "put key$1 värde$1" "put next$1 värde$1" | lockstep kv store; }
write_shards() {
  found shards init-group --replicas 1
  lockstep shards init-group h --replicas 1 --base-port $((port + 50)) "${store[@]}"
  period h 10
  lockstep up g --timeout 300
  lockstep up h --timeout 300
  lockstep shards init store --group g=g --group h=h
  lockstep kv store put moved along
  lockstep shards move store --from m --group h
  write_past_checkpoint put_on_both
  lockstep down g
  lockstep down h
}

pay() { lockstep contract execute g "$(cat token)" '{"transfer":{"to":"c12ab-34cd","amount":7}}'; }
write_contract() {
  found contract init --replicas 1 --ledger --parameter ledger.auditors=all
  lockstep up g --timeout 300
  lockstep trust g trust.yaml
  lockstep contract deployers g --add client
  lockstep contract store g "$root/apps/contract/examples/token.wasm" >code
  lockstep contract instantiate g "$(cat code)" '{"supply":1000}' >token
  if since_05; then
    lockstep contract instantiate g "$(cat code)" '{"supply":5}' --admin client --label managed >managed
    lockstep contract limits g --query-gas 4321000
  fi
  write_past_checkpoint pay
  lockstep down g
}

put_secret() { printf %s "värde$1" >"$work/value" && lockstep secret put g "key$1" "$work/value" --reader bob; }
write_secret() {
  found secret init
  lockstep client-cert g bob
  lockstep up g --timeout 300
  if since_05; then lockstep secret creators g bob/ --add bob; fi
  write_past_checkpoint put_secret
  lockstep secret revoke g key1 bob
  if since_05; then lockstep secret promote g key2 bob; fi
  lockstep down g
}

# The log ends with a repetition, whose idempotency key only the checkpoint has.
add_once() { lockstep call g add 7 --idempotency-key "key$1"; }
alarm() { lockstep call g set '{"name":"'"$1"'","after":"'"$2"'"}' >"$1"; }
write_call() {
  javac --release 17 -proc:none -cp "$jar" -d classes "$root/cli/src/test/resources/releases/Till.java"
  found init --replicas 1
  lockstep up g --service 'Till$Service' --classpath classes --timeout 300
  alarm past PT0.1S
  alarm soon PT2M
  alarm distant P36500D
  write_past_checkpoint add_once
  add_once 1
  lockstep down g
  sed -i "s|$PWD|FIXTURE_FOLDER|" g/replica-0/data/service.yaml
}

# Replica 4 has replaced replica 0, and its own replacement by replica 5 waits for approval.
write_diversity() {
  mkdir feeds
  for n in 0 1 2 3 4 5; do
    echo '{"id": "CVE-2025-100'$n'", "modified": "2025-07-01T00:00:00Z",' \
      '"affected": [{"package": {"ecosystem": "Debian:1'$n'", "name": "example"}}]}'
  done >feeds/osv.json
  image() { echo "  - {id: image$1, built: 2025-06-01, parts: [{ecosystem: \"Debian:1$1\"}]}"; }
  retire() { sed -i "s/id: image$1,/& supported-until: 2025-06-30,/" pool.yaml; }
  {
    printf '%s\n' 'min-interval: 1s' 'start: [sh, start.sh]' 'join: [sh, join.sh]' 'stop: [sh, stop.sh]' 'replicas:'
    for n in 0 1 2 3; do echo "  - {id: $n, image: image$n, built: 2025-06-01}"; done
    echo images:
    for n in 0 1 2 3 4; do image $n; done
  } >pool.yaml
  # The address stays in the chain of views, so it is one that no test listens on.
  echo 'lockstep replica-keygen m$2 $2 --host 127.0.0.77 --base-port $(('$port' + 10 * $2)) >&2 &&
    cat m$2/replica-$2/public.yaml' >start.sh
  echo 'cp g/cluster.yaml g/views m$1 && lockstep up m$1 --service kv --timeout 300' >join.sh
  echo 'echo $1 >>stopped' >stop.sh
  found init
  lockstep up g --service kv --timeout 300
  puts 1 20 | lockstep kv g --timeout 120
  retire 0
  lockstep diversity rotate g --apply --max-feed-age 36500
  retire 4
  image 5 >>pool.yaml
  lockstep diversity rotate g --propose proposal --max-feed-age 36500
  lockstep down m4
  lockstep down g
  rm -r m4 m5 g/replica-0 start.sh join.sh
}

write_sql() {
  lockstep sql init sql --base-port "$port" --durability memory
  period sql 16
  lockstep sql up sql --timeout 300
  {
    echo "create table item (id int primary key, name varchar(20));"
    for i in $(seq 20); do echo "insert into item values ($i, 'värde$i');"; done
  } | lockstep sql shell sql >/dev/null
  lockstep sql down sql
}

write_fabric() {
  orderers=$(printf "$fabric/crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com," 1 2 3 4)
  lockstep fabric init fabric --genesis "$fabric/genesis/raftsig10.block" --orderer "${orderers%,}" \
    --base-port "$port" --durability memory
  period fabric 10
  lockstep fabric up fabric --timeout 300
  lockstep fabric bench fabric --channel raftsig10 --streams 1 --window 2 --envelope 10 --warm-up 0 --seconds 2 \
    --user "$fabric/crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com/msp"
  lockstep fabric down fabric
  find fabric -name '*.yaml' -exec sed -i "s|$fabric|FABRIC_TEST_DATA|" {} +
}

pack() {
  # An image of the index has a checksum of its files, among which is one named like a log.
  find . \( -name '*.log' ! -path '*/index/*' -o -name 'LOG*' -o -name '*.pid' -o -name lock -o -name database \) \
    -prune -exec rm -r {} +
  if grep -rlaF -e "$work" -e "$root" -e "$jar" . >&2; then
    echo "make-fixtures: the files above hold a path of this machine" >&2
    exit 1
  fi
  jar cMf "$out/$1.zip" ./*
}

if [ $# = 0 ]; then
  set -- kv map ledger notary etcd shards sql fabric diversity
  if [[ $(lockstep init --help) == *--store* ]]; then
    set -- "$@" contract secret {kv,ledger,notary,etcd,shards,contract,secret}-disk
  fi
  if since_05; then set -- "$@" call call-disk; fi
fi
for name; do
  [ ! -e "$out/$name.zip" ] || continue
  mkdir "$work/$name"
  cd "$work/$name"
  if [[ $name == *-disk ]]; then store=(--store disk --disk 1GiB); else store=(); fi
  if [ "$name" = kv-disk ]; then write_kv_on_disk; else "write_${name%-disk}"; fi
  pack "$name"
  echo "Wrote $out/$name.zip"
done
