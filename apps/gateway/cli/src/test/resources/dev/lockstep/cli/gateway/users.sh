# Uses a gateway with the tokens of provider.mjs. The arguments are the lockstep command.
# It runs in new namespaces for the network and for processes, which end all that it starts.
set -eu
ip link set lo up

await() { for _ in $(seq 600); do curl -sf -o /dev/null "$1" && return; sleep 0.3; done; cat ./*.log; exit 1; }
provide() { node provider.mjs "$1" > "provider-$1.log" 2>&1 & await "127.0.0.1:$1/jwks"; }
token() {
  curl -sSf -u "$1:secret" -d grant_type=client_credentials -d "resource=${2:-urn:shop}" "127.0.0.1:${3:-9000}/token" |
    sed -E 's/.*"access_token":"([^"]+)".*/\1/'
}
ask() { curl -sS -m 60 -w ' %{http_code}' -H "Authorization: Bearer $1" "127.0.0.1:8080$2" "${@:3}" | tr -d '\n'; echo; }
order() { ask "$1" /v1/kv/order -X PUT -d "$2" -H 'Idempotency-Key: order-1'; }

provide 9001
provide 9000
provider=$!
"$@" init c --replicas 1
"$@" gateway c --start --service kv --oidc-issuer http://127.0.0.1:9000 --oidc-audience urn:shop > gateway.log 2>&1 &
await 127.0.0.1:8080/health

echo "ann: $(order "$(token ann)" vase)"
echo "bob: $(order "$(token bob)" lamp)"
echo "ann again: $(order "$(token ann)" vase)"
echo "value: $(ask "$(cat c/client/gateway.token)" /v1/kv/order)"
echo "other audience: $(ask "$(token ann urn:bank)" /v1/kv/order)"
echo "other provider: $(ask "$(token ann urn:shop 9001)" /v1/kv/order)"
brief=$(token brief)
echo "stream: $(ask "$brief" /v1/pushes)"
sleep 1
echo "expired: $(ask "$brief" /v1/kv/order)"

old=$(token ann)
kill $provider
wait $provider || true
provide 9000
echo "new key: $(ask "$(token ann)" /v1/kv/order)"
echo "old key: $(ask "$old" /v1/kv/order)"
