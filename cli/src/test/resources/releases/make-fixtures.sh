#!/usr/bin/env bash
# Writes the folders that ReleaseFixturesTest opens, with the jar of a release.
# Usage: make-fixtures.sh JAR OUT [BASE_PORT]
# Run it once for each new release, and never again for an old one. The keys are for tests only.
set -euo pipefail
jar=$(realpath "$1")
mkdir -p "$2"
out=$(realpath "$2")
port=${3:-25600}
fabric=$(realpath "$(dirname "$0")/../../../../../apps/fabric/core/src/test/resources/fabric")
work=$(mktemp -d)
cd "$work"

lockstep() { java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar "$jar" "$@"; }
has() { jar tf "$jar" | grep -c "/$1.class" >/dev/null; }
stop() {
  [ ! -d kv ] || lockstep down kv
  [ ! -d sql ] || lockstep down sql
  [ ! -d fabric ] || lockstep fabric down fabric
}
trap 'stop >/dev/null; rm -rf "$work"' EXIT
period() { sed -i -E "s/^(  period:) [0-9]+/\1 $2/" "$1/cluster.yaml"; }
put() { for i in $(seq "$1" "$2"); do echo "put key$i värde$i"; done | lockstep kv kv --timeout 120 >/dev/null; }
pack() {
  find "$@" \( -name '*.log' -o -name '*.pid' -o -name lock -o -name database \) -prune -exec rm -r {} +
  jar cMf "$out/$1.zip" "$@"
  rm -r "$@"
}

# 30 keys in the backup and 40 in the group; each replica has checkpoints, and decisions behind them.
lockstep init kv --base-port "$port" --durability memory
period kv 16
lockstep up kv --service kv --timeout 300
put 1 30
lockstep backup kv/replica-0 backup
if has ViewCommand; then
  # The address stays in the chain of views, so it is one that no test listens on.
  lockstep view kv --timeout 300 add --service kv --host 127.0.0.77 --base-port $((port + 40))
  lockstep up kv --service kv --timeout 20 || true # does not wait for a learner
  lockstep view kv --timeout 300 promote 4
  lockstep view kv --timeout 300 remove 4
  lockstep client-cert kv revoked
  lockstep view kv --timeout 300 revoke revoked
  lockstep view kv --timeout 300 set-limits --request-timeout 1s
fi
put 31 40
lockstep down kv
while grep -qs . "/proc/$(cut -d' ' -f1 kv/replica-4/replica.pid 2>/dev/null || echo none)/cmdline"; do sleep 1; done
rm -rf kv/replica-4
pack kv backup

if has SqlCommand; then
  lockstep sql init sql --base-port "$port" --durability memory
  period sql 16
  lockstep sql up sql --timeout 300
  {
    echo "create table item (id int primary key, name varchar(20));"
    for i in $(seq 20); do echo "insert into item values ($i, 'värde$i');"; done
  } | lockstep sql shell sql >/dev/null
  lockstep down sql
  pack sql
fi

if has FabricCommand; then
  orderers=$(printf "$fabric/crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com," 1 2 3 4)
  lockstep fabric init fabric --genesis "$fabric/genesis/raftsig10.block" --orderer "${orderers%,}" \
    --base-port "$port" --durability memory
  period fabric 10
  lockstep fabric up fabric --timeout 300
  lockstep fabric bench fabric --channel raftsig10 --streams 1 --window 2 --envelope 10 --warm-up 0 --seconds 10 \
    --user "$fabric/crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com/msp"
  lockstep fabric down fabric
  find fabric -name '*.yaml' -exec sed -i "s|$fabric|FABRIC_TEST_DATA|" {} +
  pack fabric
fi
