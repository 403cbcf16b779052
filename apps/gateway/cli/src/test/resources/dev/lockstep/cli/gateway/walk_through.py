"""Calls a gateway through the client that OpenAPI Generator made from its description."""

import base64
import hashlib
import os
import sys

import openapi_client as client

api = client.DefaultApi(
    client.ApiClient(client.Configuration(host=sys.argv[1], access_token=os.environ["TOKEN"])))


def problem(call):
    try:
        call()
    except client.ApiException as failure:
        return failure.data
    raise AssertionError("the call succeeded")


def store():
    for key in ["greeting", "a/b%c", ""]:
        version = api.put_value(key, b"\x00hello\xff").version
        assert api.get_value(key) == b"\x00hello\xff"
    api.put_value("", b"new", if_match=f'"{version}"', idempotency_key="once")
    api.put_value("", b"new", if_match=f'"{version}"', idempotency_key="once")
    stale = problem(lambda: api.put_value("", b"newer", if_match=f'"{version}"'))
    assert (stale.code, stale.outcome, stale.retry_safe) == ("precondition-failed", "not_executed", True)
    page = api.list_values(limit=2)
    assert base64.b64decode(api.list_values(cursor=page.next).entries[0].key) == b"greeting"
    assert api.delete_value("greeting").deleted
    assert problem(lambda: api.get_value("greeting")).code == "no-such-key"

    digest = hashlib.sha256(b"a contract").hexdigest()
    index = api.append(client.Document(sha256=digest)).index
    assert api.get_entry(str(index)).sha256 == digest
    assert api.list_entries(limit=1).entries[0].index == index
    assert api.verify_receipt(client.ReceiptToVerify(receipt=api.get_receipt(str(index)))).valid
    assert api.record_command(b"anything").index == index + 1
    assert problem(lambda: api.get_entry("999")).code == "no-such-entry"
    assert api.get_group().healthy


def notary():
    coin = "c" * 64 + ":0"
    assert not api.get_state(coin).consumed
    first = api.spend(client.Spend(id="b" * 64, inputs=[coin]))
    assert api.spend(client.Spend(id="b" * 64, inputs=[coin])).time == first.time
    conflict = problem(lambda: api.spend(client.Spend(id="e" * 64, inputs=[coin])))
    assert conflict.data["states"][0]["consumer"] == api.get_state(coin).consumer
    late = client.Spend(id="f" * 64, inputs=[], until="2001-01-01T00:00:00Z")
    assert problem(lambda: api.spend(late)).code == "outside-window"
    assert problem(lambda: api.spend(client.Spend(id="xyz", inputs=[]))).status == 400
    with open("bob.tlog-proof", "w", encoding="utf-8") as receipt:
        receipt.write(first.receipt)


{"store": store, "notary": notary}[sys.argv[2]]()
print("passed")
