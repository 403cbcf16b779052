#!/usr/bin/env bash
# Writes the folders that the Release*Test classes open.
# Usage: make-fixtures.sh JAR OUT [FIXTURE]...   folders of one release; 0.2 writes only sql-postgres
#        make-fixtures.sh JARS OUT [FIXTURE]...  histories: groups that went through the releases in JARS/COMMIT.jar
# Without names it writes each fixture that OUT lacks. Never replace a committed one.
# It needs Linux, a JDK, etcdctl, PostgreSQL and the ports 6700 to 6799. The keys are for tests only.
set -euo pipefail
export LC_ALL=C.UTF-8
source=$(realpath "$1")
mkdir -p "$2"
out=$(realpath "$2")
shift 2
port=6700 # ReleaseFolders moves this range to free ports
here=$(realpath "$(dirname "$0")")
root=$(realpath "$here/../../../../..")
fabric=$root/apps/fabric/core/src/test/resources/fabric
work=$(mktemp -d)

# A program and not a function, because "diversity rotate" calls it too.
# The first quotas follow the heap, and must fit that of the tests.
mkdir "$work/bin"
PATH=$work/bin:$PATH
use() {
  jar=$1
  classes=$(jar tf "$jar")
  printf '#!/usr/bin/env bash\nexec java -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar %q "$@"\n' "$jar" >"$work/bin/lockstep"
  chmod +x "$work/bin/lockstep"
}
program() { java -XX:TieredStopAtLevel=1 -cp "$jar" "$here/$1.java" "${@:2}"; }

commits=([2]=1e4b0723 [3]=c3efe50e [4]=f31d5d4a [5]=509a1a35 [6]=6af78204)
is_history() { [ -d "$source" ]; }
use_release() { use "$source/${commits[release = $1]}.jar"; }

clean_up() {
  local file pid
  while read -r file; do
    pid=$(cut -d' ' -f1 "$file")
    if [[ $(readlink "/proc/$pid/cwd") == "$work"/* ]]; then kill -9 "$pid"; fi
  done < <(find "$work" -name '*.pid')
  rm -rf "$work"
}
trap clean_up EXIT

# Whether the founding release is 0.5 or later, which brought typed services, and version 2 of contracts and secrets.
since_05() { [[ $founding_classes == *dev/lockstep/typed/* ]]; }
period() { sed -i -E "s/^(  period:) [0-9]+/\1 $2/" "$1/cluster.yaml"; }
puts() { for i in $(seq "$1" "$2"); do echo "put key$i värde$i"; done; }
put() { puts "$1" "$2" | lockstep kv kv --timeout 120 >/dev/null; }
checkpoints() { find g/replica-0/data -name '*.ckpt' | sort; }

# Runs an init command for the group g, on the fixture's store.
found() {
  lockstep "$@" g --base-port "$port" "${store[@]}"
  is_history || period g 10
}

# Calls a function with 1, 2, ... until a checkpoint of g holds its writes, and then once more, so that
# the last write is only in the log. The file "count" gets the number of calls.
write_past_checkpoint() {
  if is_history; then
    write_through_releases "$1"
    return
  fi
  local n=1 before
  "$1" 1
  before=$(checkpoints)
  while [ "$(checkpoints)" = "$before" ]; do "$1" $((++n)); done
  "$1" $((++n))
  echo "$n" >count
}

# Calls a function twice under each release from the founding one on, with all switches between them.
# Of a group of four, behind/RELEASE keeps the data that replica 3 had at the end of that release.
write_through_releases() {
  local n=0
  while true; do
    "$1" $((++n))
    "$1" $((++n))
    ((release < 6)) || break
    lockstep down g
    keep_behind
    use_release $((release + 1))
    lockstep up g --timeout 300
    case $release in
      4) lockstep view g --timeout 300 upgrade-rules ;;
      5)
        lockstep view g --timeout 300 upgrade-rules --to 3
        if [[ $name =~ etcd|contract|secret ]]; then lockstep view g --timeout 300 upgrade-service; fi
        ;;
      6) lockstep upgrade g --yes --timeout 300 ;;
    esac
    if [[ $(type -t "after_switch_$name") ]]; then "after_switch_$name"; fi
  done
  echo "$n" >count
}
keep_behind() {
  if [ -d g/replica-3 ]; then mkdir -p behind && cp -r g/replica-3/data "behind/0.$release"; fi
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

write_in-code() {
  program InCode "$port"
  lockstep up g --service kv --timeout 300
  write_past_checkpoint put_key
  lockstep down g
}

after_switch_ledger() { lockstep kv g quota "$((release + 10))MiB"; }
write_ledger() {
  found init --replicas "$replicas" --ledger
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
start_gateway() {
  lockstep etcd gateway "$PWD/g/client" --listen "127.0.0.1:$((port + 90))" &
  echo $! >gateway.pid
}
stop_gateway() { kill "$(cat gateway.pid)" && wait; }
after_switch_etcd() { stop_gateway && start_gateway; }
write_etcd() {
  found etcd init --replicas "$replicas"
  lockstep up g --timeout 300
  start_gateway
  ctl put deleted once
  ctl del deleted
  ctl put leased long --lease "$(ctl lease grant 3000000000 | cut -d' ' -f2)"
  write_past_checkpoint put_revision
  lockstep down g
  stop_gateway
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
  found contract init --replicas "$replicas" --ledger --parameter ledger.auditors=all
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
  javac --release 17 -proc:none -cp "$jar" -d classes "$here/Till.java"
  found init --replicas 1
  lockstep up g --service 'Till$Service' --classpath classes --timeout 300
  alarm past PT0.1S
  alarm soon PT2M
  alarm distant P36500D
  write_past_checkpoint add_once
  add_once 1
  lockstep down g
  find g -name service.yaml -exec sed -i "s|$PWD|FIXTURE_FOLDER|" {} +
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

# Release 0.2 has version 1 of the SQL rules, and each later one a version more.
sql_rules() {
  local version=5
  while ((version > 2)) && [[ $classes != *SqlCommand\$UpgradeTo$version.class* ]]; do version=$((version - 1)); done
  if [[ $classes == *SqlCommand\$Upgrade.class* ]]; then echo $version; else echo 1; fi
}
sql_work() {
  lockstep sql up g --timeout 300
  program SqlWork "$here/work.sql" "$(sql_rules)" "$@"
  lockstep sql down g
}

# Round 1 is in the checkpoint, at which a transaction is open. Its commit and round 2 are only in the log.
write_postgres() {
  # Releases before 0.5 need four replicas.
  lockstep sql init g --engine postgres --faults $(($(sql_rules) < 4)) --base-port "$port"
  period g 150
  sql_work 1 "$1" 2
}
write_sql-lease() { write_postgres lease; }
write_sql-postgres() {
  if ! is_history; then
    write_postgres transaction
    return
  fi
  lockstep sql init g --engine postgres --base-port "$port"
  sql_work 1
  while ((release < 6)); do
    keep_behind
    use_release $((release + 1))
    sql_work $((release - 1))
  done
}

orderers=$(printf "$fabric/crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com," 1 2 3 4)
write_fabric() {
  lockstep fabric init fabric --genesis "$fabric/genesis/raftsig10.block" --orderer "${orderers%,}" \
    --base-port "$port" --durability memory
  period fabric 10
  lockstep fabric up fabric --timeout 300
  lockstep fabric bench fabric --channel raftsig10 --streams 1 --window 2 --envelope 10 --warm-up 0 --seconds 2 \
    --user "$fabric/crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com/msp"
  lockstep fabric down fabric
  find fabric -name '*.yaml' -exec sed -i "s|$fabric|FABRIC_TEST_DATA|" {} +
}

# Orders these envelopes under a version of the ordering rules.
order_under() {
  local version=$1 frontend
  shift
  if ((version > 1)); then sed -i -e '/^rules:/d' -e "\$a rules: $version" g/fabric.yaml; fi
  lockstep fabric up g --timeout 300
  frontend=$(grep -om1 '127.0.0.1:[0-9]*' g/frontend-0/frontend.yaml)
  (cd "$fabric" && program Broadcast "$frontend" crypto/ordererOrganizations/ord.example.com/orderers/orderer1.ord.example.com/tls/ca.crt "$@")
  lockstep fabric down g
}

# Only version 1 keeps a long tag, and version 2 brought Ed25519. From version 3 on, an update of the
# configuration names the newest version. Version 4 cuts the blocks of a BFT channel by its own interval.
write_ordering() {
  lockstep fabric init g --orderer "${orderers%,}" --base-port "$port" \
    --genesis "$fabric/genesis/raftsig10.block,$fabric/genesis/bft10.block,$fabric/cases/plain/genesis.block"
  order_under 1 cases/plain/long-tag.envelope envelopes/{raftsig10,bft10}/{12-burst-00,72-batchsize20}.pb
  keep_behind && use_release 3
  order_under 2 cases/plain/ed25519.envelope envelopes/{raftsig10,bft10}/{12-burst-01,75-endpoint-add}.pb
  keep_behind && use_release 5
  order_under 3 envelopes/{raftsig10,bft10}/{12-burst-02,76-batchtimeout250}.pb
  keep_behind && use_release 6
  order_under 4 envelopes/{raftsig10,bft10}/{12-burst-03,78-remove-org2}.pb
  find g -name '*.yaml' -exec sed -i "s|$fabric|FABRIC_TEST_DATA|" {} +
}

pack() {
  # An image of the index has a checksum of its files, among which is one named like a log.
  find . \( -name '*.log' ! -path '*/index/*' -o -name 'LOG*' -o -name '*.pid' -o -name lock -o -name database \) \
    -prune -exec rm -r {} +
  if grep -rlaF -e "$work" -e "$root" -e "$source" . >&2; then
    echo "make-fixtures: the files above hold a path of this machine" >&2
    exit 1
  fi
  jar cMf "$out/$1.zip" ./*
}

declare -A founding_release=([sql-postgres]=2 [ordering]=2 [ledger]=3 [notary]=3 [etcd]=3 [contract]=4 [secret]=4 [call]=5)
if is_history; then
  replicas=4
  if [ $# = 0 ]; then set -- "${!founding_release[@]}"; fi
else
  replicas=1
  use "$source"
  if [ $# = 0 ]; then
    set -- kv map ledger notary etcd shards sql sql-postgres fabric diversity
    if [[ $(lockstep init --help) == *--store* ]]; then
      set -- "$@" contract secret {kv,ledger,notary,etcd,shards,contract,secret}-disk
    fi
    if (($(sql_rules) >= 4)); then set -- "$@" call call-disk sql-lease; fi
    if (($(sql_rules) >= 5)); then set -- "$@" in-code; fi
  fi
fi
for name; do
  [ ! -e "$out/$name.zip" ] || continue
  if is_history; then use_release "${founding_release[$name]}"; fi
  founding_classes=$classes
  mkdir "$work/$name"
  cd "$work/$name"
  if [[ $name == *-disk ]]; then store=(--store disk --disk 1GiB); else store=(); fi
  if [ "$name" = kv-disk ]; then write_kv_on_disk; else "write_${name%-disk}"; fi
  pack "$name"
  echo "Wrote $out/$name.zip"
done
