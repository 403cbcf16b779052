package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpRefusalTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PUT    | Content-Range             | bytes 3-9/10                       | 400
          PUT    | Range                     | bytes=3-                           | 400
          GET    | Range                     | bytes=3-                           |
          PUT    | Upload-Offset             | 3                                  | 400
          PUT    | Upload-Complete           | ?0                                 | 400
          PUT    | Upload-Complete           | ?1                                 |
          PUT    | Content-Encoding          | gzip                               | 415
          PUT    | Content-Encoding          | identity                           |
          PUT    | Content-Transfer-Encoding | base64                             | 415
          PUT    | Transfer-Encoding         | gzip, chunked                      | 501
          PUT    | Transfer-Encoding         | chunked, chunked                   | 501
          PUT    | Transfer-Encoding         | Chunked                            |
          PUT    | Expect                    | 102-processing                     | 417
          POST   | X-HTTP-Method-Override    | DELETE                             | 400
          DELETE | If-Unmodified-Since       | Sat, 01 Jan 2000 00:00:00 GMT      | 400
          DELETE | If-Modified-Since         | Sat, 01 Jan 2000 00:00:00 GMT      | 400
          GET    | If-Modified-Since         | Sat, 01 Jan 2000 00:00:00 GMT      |
          POST   | Content-Type              | application/json; charset=utf-16   | 415
          POST   | Content-Type              | application/json;Charset=utf-8-sig | 415
          POST   | Content-Type              | application/json; charset="UTF-8"  |
          """)
  void aHeaderIsHarmlessOrRefused(String method, String header, String value, Integer status) {
    assertThat(
            HttpRefusal.of(method, name -> name.equals(header) ? List.of(value) : List.of(), true)
                .map(HttpRefusal::status)
                .orElse(null))
        .isEqualTo(status);
  }
}
