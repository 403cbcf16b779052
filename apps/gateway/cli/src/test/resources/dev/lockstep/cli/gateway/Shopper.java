import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.UUID;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.DefaultApi;
import org.openapitools.client.model.*;

/** Calls the shop through the generated Java client. */
public class Shopper {
  static void same(Object found, Object expected) {
    if (!java.util.Objects.equals(found, expected)) {
      throw new AssertionError(found + " is not " + expected);
    }
  }

  public static void main(String[] arguments) throws Exception {
    ApiClient client = new ApiClient();
    client.updateBaseUri(System.getenv("GATEWAY"));
    client.setRequestInterceptor(
        request -> request.header("Authorization", "Bearer " + System.getenv("TOKEN")));
    DefaultApi shop = new DefaultApi(client);

    Item tea =
        new Item()
            .name("tea")
            .price(BigDecimal.ZERO.setScale(8))
            .size(Item.SizeEnum.SMALL)
            .delivery(
                new Delivery()
                    .day(LocalDate.of(2030, 1, 31))
                    .ordered(OffsetDateTime.parse("2030-01-30T12:00Z"))
                    .window("PT2H"));
    UUID id = shop.serviceAdd(tea, "first");
    same(shop.serviceFind(new FindArgument().value(id)), tea);
    same(shop.serviceFind(new FindArgument().value(new UUID(0, 0))), null);
    same(
        shop.serviceOfSize(new OfSizeArgument().value(OfSizeArgument.ValueEnum.SMALL)),
        List.of(tea));
    same(shop.servicePrices().get("tea"), new BigDecimal("2.50"));
    same(shop.serviceGreet(new GreetArgument()), "hello you");
    same(shop.serviceShout(new ShoutArgument().value("say \"\u00e9\"")), "say \"\u00e9\"!");
    same(
        shop.serviceSum(
            new SumArgument().value(List.of(new BigDecimal("1E+3"), new BigDecimal("5E-7")))),
        new BigDecimal("1000.0000005"));
    same(shop.serviceLogo(), "Af8=");
    same(shop.serviceTwice(new TwiceArgument().value(21L)), 42L);
    same(shop.eventsAdded(0L, null, null).getEvents(), List.of(new AddedEntry().position(1L).value(tea)));
    Payment cash =
        new Payment(
            new PaymentCash().type(PaymentCash.TypeEnum.CASH).amount(new BigDecimal("2.5")));
    same(shop.serviceEcho(cash), cash);
    RepeatArguments twice =
        new RepeatArguments().payment(cash).addSizesItem(RepeatArguments.SizesEnum.LARGE);
    same(shop.serviceRepeat(twice).getEntries(), List.of(cash, cash));
    shop.serviceHide(null);
    System.out.println("passed");
  }
}
