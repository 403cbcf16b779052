# Four owners found a notary. "decide" stands for a file that three of them sign offline.
keygen() { ./lockstep replica-keygen o$1 $1 --host 127.0.0.1 --base-port $((7000 + 10 * $1)); }
decide() {
  ./lockstep "$@" --propose change.yaml
  hash=$(./lockstep view approve all change.yaml --dry-run | sed -n 's/^Hash: //p')
  for id in $signers; do ./lockstep view approve o$id change.yaml --expect $hash; done
  ./lockstep view submit all change.yaml
  rm change.yaml
}
id() { printf %s "$1" | sha256sum | cut -c1-64; }
for id in 0 1 2 3; do keygen $id; done
./lockstep notary init all --managers members --parameter notary.states=2 --parameter ledger.auditors=all --join o0/replica-0/public.yaml,o1/replica-1/public.yaml,o2/replica-2/public.yaml,o3/replica-3/public.yaml
for id in 0 1 2 3; do cp all/cluster.yaml o$id/; ./lockstep up o$id; done
./lockstep notary commit all --tx $(id issue)
./lockstep backup o0/replica-0 backup
./lockstep notary commit all --tx $(id 'pay Bob') --input $(id issue):0

# Over the years, owners 4 to 7 replace all founders.
for old in 0 1 2 3; do
  new=$((old + 4)) signers=$(seq $((old + 1)) $((old + 3)))
  keygen $new
  decide view replace all $old --public o$new/replica-$new/public.yaml
  cp all/cluster.yaml all/views o$new/
  ./lockstep up o$new
  decide view replace all $old --public o$new/replica-$new/public.yaml
  ./lockstep down o$old
done

# The manager key of owner 7 is stolen, so the others replace it.
mkdir thief; cp -r o7/cluster.yaml o7/views thief/; mv o7/manager-7 thief/
./lockstep manager-keygen o7 second
signers='4 5 6'
decide view replace-manager all 7 --public o7/manager-second/public.yaml

# Then all data is lost. Only the first day's backup is left, and a mirror that an auditor kept current.
./lockstep ledger mirror all mirror --commands
./lockstep trust all trust.yaml
for id in 4 5 6 7; do ./lockstep down o$id; mv o$id/replica-$id/data o$id/data-before; done
./lockstep restore backup o4 --forget-later-decisions | tee said.txt
for id in 5 6 7; do
  cp o4/cluster.yaml o$id/
  ./lockstep restore backup o$id --forget-later-decisions $(grep -o -e '--join [0-9a-f]*' said.txt)
done
cp o4/cluster.yaml o4/views all/
for id in 4 5 6 7; do ./lockstep up o$id; done
signers='5 6 7'
decide notary resume all --mirror mirror --trust trust.yaml
./lockstep notary resume all --mirror mirror --trust trust.yaml   # sends the approved commits

# The present owners raise the limit. The first state stays spent, and the stolen key signs nothing.
! ./lockstep notary commit all --tx $(id 'pay Carol') --input $(id 'pay Bob'):0   # the notary is full
decide notary limits all --states 1000
./lockstep notary commit all --tx $(id 'pay Carol') --input $(id 'pay Bob'):0
! ./lockstep notary commit all --tx $(id 'pay Eve') --input $(id issue):0         # a conflict
./lockstep notary limits all --states 1 --propose theft.yaml
cp all/cluster.yaml thief/
! ./lockstep view approve thief theft.yaml --expect $(./lockstep view approve all theft.yaml --dry-run | sed -n 's/^Hash: //p')
for id in 4 5 6 7; do ./lockstep down o$id; done
