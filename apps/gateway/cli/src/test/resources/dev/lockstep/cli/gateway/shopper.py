"""Calls the shop through the generated Python client."""

import datetime
import os
import uuid

import openapi_client as api

settings = api.Configuration(host=os.environ["GATEWAY"], access_token=os.environ["TOKEN"])
shop = api.DefaultApi(api.ApiClient(settings))

ordered = datetime.datetime(2030, 1, 30, 12, tzinfo=datetime.timezone.utc)
delivery = api.Delivery(day=datetime.date(2030, 1, 31), ordered=ordered, window="PT2H")
tea = api.Item(name="tea", price=0.00005, size="SMALL", delivery=delivery)
key = shop.service_add(tea, idempotency_key="first")
assert shop.service_find(api.FindArgument(value=key)) == tea
assert shop.service_find(api.FindArgument(value=uuid.UUID(int=0))) is None
assert shop.service_of_size(api.OfSizeArgument(value="SMALL")) == [tea]
assert shop.service_prices() == {"tea": 2.5}
assert shop.service_greet(api.GreetArgument()) == "hello you"
assert shop.service_shout(api.ShoutArgument(value='say "é"')) == 'say "é"!'
assert shop.service_sum(api.SumArgument(value=[1000, 5e-7])) == 1000.0000005
assert shop.service_logo() == "Af8="
assert shop.service_twice(api.TwiceArgument(value=21)) == 42
assert shop.events_added(after=0).events == [api.AddedEntry(position=1, value=tea)]
cash = api.Payment(api.PaymentCash(type="Cash", amount=5e-7))
assert shop.service_echo(cash) == cash
assert shop.service_repeat(api.RepeatArguments(payment=cash, sizes=["LARGE"])).entries == [cash, cash]
shop.service_hide()
print("passed")
