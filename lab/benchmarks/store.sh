#!/usr/bin/env bash
# Measures kv with its store on disk, for docs/operate/large-state.md. Linux only.
#
#   lab/benchmarks/store.sh FOLDER STEP...
#
# The steps, in this order:
#   fill       makes groups of one replica with 400 MiB and 4 GiB of state, each with a 256 MiB heap
#   writes     random writes to both in turn
#   restart    kill -9 and a start of both
#   transfer   a learner fetches the large state; then it misses 1% of it
#   backup     a full backup, an incremental one, and a restore
#   heap       random writes to two groups of four with 50 MB, on the heap and on disk, in turn
#   down       stops all groups
#
# LOCKSTEP_CLASSPATH replaces cli/target/lockstep.jar, and BASE_PORT the first port, 7000.
set -euo pipefail
classpath="${LOCKSTEP_CLASSPATH:-$(cd "$(dirname "$0")/../.." && pwd)/cli/target/lockstep.jar}"
port="${BASE_PORT:-7000}"
declare -A keys=([small]=416000 [large]=4260000 [on-heap]=50000 [on-disk]=50000)
mkdir -p "$1"
cd "$1"
shift

# Replicas inherit these options.
java=(java -Xmx256m -XX:+UseSerialGC -cp "$classpath")
lockstep() { "${java[@]}" dev.lockstep.cli.Main "$@"; }
load() { "${java[@]}" dev.lockstep.benchmarks.store.StoreLoad "$1/client" "$2" "${keys[$1]}" "$3" "${4:-1000}"; }
pid() { cut -d' ' -f1 "$1/replica-${2:-0}/replica.pid"; }
peak() { awk '/VmHWM/ { printf "%d MB resident at most", $2 * 1024 / 1e6 }' "/proc/$(pid "$@")/status"; }
cpu_ticks() { awk '{ print $14 + $15 }' "/proc/$(pid "$1")/stat"; }
now() { date +%s%3N; }
written() {
  curl -s "http://127.0.0.1:$((port + $1 + 2))/metrics" | awk '/^lockstep_store_written_bytes_total/ { printf "%.0f", $2 }'
}

make_group() {
  local name=$1 offset=$2
  shift 2
  lockstep init "$name" --base-port $((port + offset)) "$@" >/dev/null
  lockstep up "$name" --service kv >/dev/null
  echo "$name: filled at $(load "$name" fill "${keys[$name]}") writes/s, $(peak "$name"), $(du -sm "$name/replica-0/data" | cut -f1) MiB on disk"
}

step_fill() {
  make_group small 0 --replicas 1 --store disk --disk 64GiB
  make_group large 100 --replicas 1 --store disk --disk 64GiB
}

step_writes() {
  local count=300000 name offset bytes ticks rate
  for _ in 1 2; do
    for name in small large; do
      offset=$([ $name = small ] && echo 0 || echo 100)
      bytes=$(written "$offset") ticks=$(cpu_ticks $name)
      rate=$(load $name write $count)
      echo "$name: $rate writes/s; each took $((($(written "$offset") - bytes) / count)) bytes of segments" \
        "and $((($(cpu_ticks $name) - ticks) * 10000 / count)) us of the replica's CPU; $(peak $name)"
    done
  done
}

step_restart() {
  local name start
  for name in small large; do
    kill -9 "$(pid $name)"
    sleep 1
    start=$(now)
    lockstep up $name --timeout 600 >/dev/null
    echo "$name: back after $(($(now) - start)) ms, $(peak $name); $(load $name check 20000) checked reads/s"
    grep 'restored a checkpoint' $name/replica-0/replica.log | tail -1
  done
}

await_transfers() {
  until [ "$(grep -c 'state transfer complete' large/replica-1/replica.log)" -ge "$1" ]; do sleep 1; done
  grep 'pieces already\|state transfer complete' large/replica-1/replica.log | tail -"$1"
  peak large 1
  echo
}

step_transfer() {
  lockstep view large add --learner --timeout 900
  await_transfers 1
  lockstep down large --replica 1 >/dev/null
  # One write at a time, so that the member takes checkpoints and truncates its log.
  load large write $((keys[large] / 100)) 1 >/dev/null 2>&1
  lockstep up large --timeout 600 >/dev/null
  await_transfers 2
  lockstep down large --replica 1 >/dev/null
}

step_backup() {
  local start
  # 140,000 writes are enough for a new checkpoint.
  for writes in 1 140000; do
    load large write $writes >/dev/null 2>&1
    start=$(now)
    lockstep backup large/replica-0 backup 2>&1 | tail -2
    echo "backup: $(($(now) - start)) ms"
  done
  lockstep down large >/dev/null
  rm -rf large/replica-*/data
  [ ! -d large/replica-1 ] || mv large/replica-1 learner
  start=$(now)
  lockstep restore backup large --forget-later-decisions >/dev/null 2>&1
  lockstep up large --timeout 900 >/dev/null
  echo "restored and started in $(($(now) - start)) ms, $(peak large); $(load large check 30000 2>/dev/null) checked reads/s"
}

step_heap() {
  [ -d on-heap ] || make_group on-heap 200 --heap 256MiB
  [ -d on-disk ] || make_group on-disk 300 --store disk --disk 64GiB
  for _ in 1 2 3; do
    echo "on the heap $(load on-heap write 150000), on disk $(load on-disk write 150000) writes/s"
  done
}

step_down() {
  for name in "${!keys[@]}"; do
    [ ! -d "$name" ] || lockstep down "$name" >/dev/null
  done
}

for step in "$@"; do
  "step_$step"
done
