package dev.lockstep.apps.etcd.http;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Gives other packages the JSON form of a message. */
public final class JsonText {
  private JsonText() {}

  /** The message must be shorter than one piece. */
  public static String of(Message message) throws IOException {
    return new String(new JsonResponse(message, false).nextPiece(), StandardCharsets.UTF_8);
  }
}
