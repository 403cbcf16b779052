package shop;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import java.util.UUID;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.transaction.support.TransactionTemplate;

/** An ordinary application with JPA and Flyway, which prints what it reads back. */
@SpringBootApplication
@EnableJpaRepositories(considerNestedRepositories = true)
public class Shop {
  private static final Instant JOINED = Instant.parse("2024-06-01T12:00:00Z");

  @Entity(name = "customer")
  public static class Customer {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    Long id;

    String name = "Today only";
    Instant joined = JOINED;
    @Version int version;
  }

  @Entity(name = "purchase")
  public static class Purchase {
    @Id @GeneratedValue Long id;
    @ManyToOne Customer customer;
    BigDecimal total;
    LocalDateTime placed = LocalDateTime.parse("2024-06-02T08:30");
    UUID token = UUID.randomUUID();
    String[] tags = {"gift", "a, b"};
  }

  interface Customers extends JpaRepository<Customer, Long> {
    List<Customer> findByJoinedBetween(Instant from, Instant to);
  }

  interface Purchases extends JpaRepository<Purchase, Long> {
    Page<Purchase> findByCustomerName(String name, Pageable page);
  }

  @Bean
  CommandLineRunner work(Customers customers, Purchases purchases, TransactionTemplate transaction) {
    return arguments -> {
      transaction.executeWithoutResult(
          status -> {
            Customer customer = customers.save(new Customer());
            for (int i = 1; i <= 3; i++) {
              Purchase purchase = new Purchase();
              purchase.customer = customer;
              purchase.total = BigDecimal.valueOf(i);
              purchases.save(purchase);
            }
          });
      try {
        customers.save(new Customer());
      } catch (DataIntegrityViolationException e) {
        System.out.println("duplicate refused");
      }
      transaction.executeWithoutResult(
          status -> customers.findByJoinedBetween(JOINED, JOINED).get(0).name = "Renamed");
      Page<Purchase> page =
          purchases.findByCustomerName("Renamed", PageRequest.of(1, 2, Sort.by("total")));
      Purchase last = page.getContent().get(0);
      System.out.println(
          "read "
              + List.of(
                  page.getTotalElements(),
                  last.total,
                  last.placed,
                  String.join("|", last.tags),
                  last.customer.joined,
                  last.customer.version));
    };
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments).close();
  }
}
