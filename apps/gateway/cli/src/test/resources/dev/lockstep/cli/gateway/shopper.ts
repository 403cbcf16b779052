// Calls the shop through the generated TypeScript client.
import {Configuration, DefaultApi, Item, Payment} from './client';

declare const process: {env: Record<string, string>};

function same(found: unknown, expected: unknown) {
  if (JSON.stringify(found) !== JSON.stringify(expected)) {
    throw new Error(`${JSON.stringify(found)} is not ${JSON.stringify(expected)}`);
  }
}

async function main() {
  const shop = new DefaultApi(new Configuration({basePath: process.env.GATEWAY, accessToken: process.env.TOKEN}));
  const delivery = {day: new Date('2030-01-31'), ordered: new Date('2030-01-30T12:00:00Z'), window: 'PT2H'};
  const tea: Item = {delivery, name: 'tea', price: 0.0000005, size: 'SMALL'};
  const id = await shop.serviceAdd({item: tea, idempotencyKey: 'first'});
  same(await shop.serviceFind({findArgument: {value: id}}), tea);
  same(await shop.serviceFind({findArgument: {value: '00000000-0000-0000-0000-000000000000'}}), null);
  same(await shop.serviceOfSize({ofSizeArgument: {value: 'SMALL'}}), [tea]);
  same(await shop.servicePrices(), {tea: 2.5});
  same(await shop.serviceGreet({greetArgument: {}}), 'hello you');
  same(await shop.serviceShout({shoutArgument: {value: 'say "é"'}}), 'say "é"!');
  same(await shop.serviceSum({sumArgument: {value: [1000, 0.0000005]}}), 1000.0000005);
  same(await shop.serviceLogo(), 'Af8=');
  same(await shop.serviceTwice({twiceArgument: {value: 21}}), 42);
  same((await shop.eventsAdded({after: 0})).events, [{position: 1, value: tea}]);
  const cash: Payment = {type: 'Cash', amount: 0.0000005};
  same(await shop.serviceEcho({payment: cash}), cash);
  same((await shop.serviceRepeat({repeatArguments: {payment: cash, sizes: ['LARGE']}})).entries, [cash, cash]);
  await shop.serviceHide();
  console.log('passed');
}

main();
