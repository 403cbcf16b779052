# A tuple space on the etcd API, for bash with etcdctl. A tuple's fields form its key, and a template
# is a prefix of them. inp deletes only the revision that it read, so exactly one taker gets each tuple.
out() { etcdctl put "$1" "$2"; }
rdp() { etcdctl get "$1" --prefix --limit 1; }
cas() { printf 'create("%s") = "0"\n\nput %s %s\n\n\n' "$1" "$1" "$2" | etcdctl txn | grep -q SUCCESS; }
field() { echo "$1" | awk -v name="\"$2\"" '$1 == name { gsub(/"/, "", $3); print $3 }'; }
inp() {
  while found=$(etcdctl get "$1" --prefix --limit 1 -w fields); key=$(field "$found" Key); [ "$key" ]; do
    if printf 'mod("%s") = "%s"\n\ndel %s\n\n\n' "$key" "$(field "$found" ModRevision)" "$key" | etcdctl txn | grep -q SUCCESS; then
      field "$found" Value; return
    fi
  done
  return 1
}
# rd and in wait: they watch from the revision at which they found nothing.
changed() { etcdctl watch "$1" --prefix --rev $(( $2 + 1 )) -- sh -c 'kill $PPID' > /dev/null || true; }
revision() { field "$(etcdctl get "$1" -w fields)" Revision; }
rd() { while seen=$(revision "$1"); ! rdp "$1" | grep .; do changed "$1" "$seen"; done; }
in_() { while seen=$(revision "$1"); ! inp "$1"; do changed "$1" "$seen"; done; }

in_ jobs/print/ > job.out & taker=$!
out jobs/print/17 report.pdf
wait $taker
test "$(cat job.out)" = report.pdf
test -z "$(rdp jobs/print/)"
cas config/owner alice
cas config/owner bob || rd config/ | grep -q alice
