package dev.lockstep.fabric.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.multipart.DefaultHttpDataFactory;
import io.netty.handler.codec.http.multipart.FileUpload;
import io.netty.handler.codec.http.multipart.HttpPostMultipartRequestDecoder;
import io.netty.handler.codec.http.multipart.HttpPostRequestDecoder;
import io.netty.handler.codec.http.multipart.InterfaceHttpData;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Fabric's channel participation API. A join is this node's approval, and a removal withdraws it.
 */
@NullMarked
public final class ParticipationApi {
  private static final String CHANNELS = "/participation/v1/channels";
  private static final String CONTENT_TYPE = "Content-Type";
  private static final String PART = "config-block";

  private final Channels channels;

  /** What the API does. An {@link IOException} means that the group gave no answer. */
  public interface Channels {
    List<Info> list() throws IOException;

    /** The name of the channel that a genesis block begins. */
    String nameOf(ByteString block) throws RefusedException;

    Outcome join(ByteString block) throws IOException, RefusedException;

    Outcome remove(String channel) throws IOException;

    /** What the operator should know of the channel that a genesis block begins. */
    default List<String> warnings(ByteString block) throws RefusedException {
      return List.of();
    }
  }

  /**
   * A channel on this node.
   *
   * @param active false while it waits for approvals or for its history
   * @param consenter false while the node is joining the group
   * @param height of this node's chain
   * @param pending what an approval of this node waits for, or empty
   */
  public record Info(String name, boolean active, boolean consenter, long height, String pending) {}

  public ParticipationApi(Channels channels) {
    this.channels = channels;
  }

  /** Its routes. They need no token, so the server must admit only the node's operators. */
  public List<Route> routes() {
    String one = CHANNELS + "/{name}";
    return List.of(
        route(Route.get(CHANNELS, "listChannels", "List the channels."), call -> list()),
        route(
            Route.post(CHANNELS, "joinChannel", "Approve a channel.")
                .header(CONTENT_TYPE, "A form with the genesis block.")
                .accepts(byte[].class),
            this::join),
        route(
            Route.get(one, "describeChannel", "Describe a channel."),
            call -> describe(channel(call), OK, List.of())),
        route(
            Route.delete(one, "removeChannel", "Withdraw an approval."),
            call -> remove(channel(call))));
  }

  private interface Handler {
    Response answer(Request call) throws IOException, RefusedException;
  }

  private static Route route(Route.Builder route, Handler handler) {
    return route
        .open()
        .blocking(call -> {
          try {
            return handler.answer(call);
          } catch (RefusedException e) {
            return Responses.error(BAD_REQUEST, String.valueOf(e.getMessage()));
          } catch (IOException e) {
            return Responses.error(
                HttpResponseStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
          }
        });
  }

  private static String channel(Request call) throws RefusedException {
    String name = call.path("name");
    if (!ChannelConfig.isChannelId(name)) {
      throw new RefusedException("invalid channel ID: use small letters, digits, dots and dashes");
    }
    return name;
  }

  private Response list() throws IOException {
    ObjectNode body = Responses.object().putNull("systemChannel").putNull("channels");
    List<Info> all = channels.list();
    if (!all.isEmpty()) { // Fabric writes null for no channels
      ArrayNode array = body.putArray("channels");
      all.forEach(each -> array.add(named(each.name())));
    }
    return Responses.json(OK, body);
  }

  private static ObjectNode named(String name) {
    return Responses.object().put("name", name).put("url", CHANNELS + "/" + name);
  }

  private Response describe(String name, HttpResponseStatus status, List<String> warnings)
      throws IOException {
    for (Info info : channels.list()) {
      if (info.name().equals(name)) {
        ObjectNode body =
            named(name)
                .put("consensusRelation", info.consenter() ? "consenter" : "follower")
                .put("status", info.active() ? "active" : "onboarding")
                .put("height", info.height());
        warnings.forEach(each -> body.withArrayProperty("warnings").add(each));
        return Responses.json(
            status, info.pending().isEmpty() ? body : body.put("pending", info.pending()));
      }
    }
    return Responses.error(NOT_FOUND, "channel does not exist");
  }

  private Response join(Request request) throws IOException, RefusedException {
    ByteString block = configBlock(request);
    String name;
    Outcome outcome;
    try {
      name = channels.nameOf(block);
      outcome = channels.join(block);
    } catch (RefusedException e) {
      throw new RefusedException("invalid join block: " + e.getMessage(), e);
    }
    if (outcome.kind() == Outcome.Kind.EXISTS) {
      return Responses.error(
              HttpResponseStatus.METHOD_NOT_ALLOWED, "cannot join: " + outcome.text())
          .withHeader("Allow", "GET, DELETE");
    }
    if (!outcome.isAccepted()) {
      throw new RefusedException("cannot join: " + outcome.text());
    }
    return describe(name, HttpResponseStatus.CREATED, channels.warnings(block))
        .withHeader("Location", CHANNELS + "/" + name);
  }

  private static ByteString configBlock(Request call) throws RefusedException {
    FullHttpRequest request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.POST, CHANNELS, Unpooled.wrappedBuffer(call.body()));
    call.header(CONTENT_TYPE).ifPresent(type -> request.headers().set(CONTENT_TYPE, type));
    HttpPostMultipartRequestDecoder form = null;
    try {
      if (!HttpPostRequestDecoder.isMultipart(request)) {
        throw new RefusedException("unsupported Content-Type: it must be multipart/form-data");
      }
      form = new HttpPostMultipartRequestDecoder(new DefaultHttpDataFactory(false), request);
      List<InterfaceHttpData> parts = form.getBodyHttpDatas();
      if (!(form.getBodyHttpData(PART) instanceof FileUpload file)) {
        throw new RefusedException("form does not contains part key: " + PART);
      }
      if (parts.size() > 1) {
        throw new RefusedException("form contains too many parts");
      }
      return ByteString.copyFrom(file.get());
    } catch (DecoderException | IllegalArgumentException | IOException e) {
      throw new RefusedException("cannot read form from request body", e);
    } finally {
      if (form != null) {
        form.destroy();
      }
    }
  }

  private Response remove(String name) throws IOException {
    Outcome outcome = channels.remove(name);
    if (outcome.isAccepted()) {
      return Response.empty();
    }
    return Responses.error(
        outcome.kind() == Outcome.Kind.NOT_FOUND ? NOT_FOUND : BAD_REQUEST,
        "cannot remove: " + outcome.text());
  }
}
