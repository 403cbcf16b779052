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
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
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
public final class ParticipationApi implements HttpEndpoint.Handler {
  private static final String CHANNELS = "/participation/v1/channels";
  private static final String PART = "config-block";
  private static final int MAX_BODY_BYTES = 8 << 20;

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

  @Override
  public int maxBodyBytes() {
    return MAX_BODY_BYTES;
  }

  @Override
  public FullHttpResponse answer(FullHttpRequest request) {
    if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
      return Responses.error(HttpResponseStatus.FORBIDDEN, "requests from web pages are refused");
    }
    String path = Responses.path(request);
    HttpMethod method = request.method();
    try {
      if (path.equals(CHANNELS)) {
        if (method.equals(HttpMethod.GET)) {
          return list();
        }
        return method.equals(HttpMethod.POST)
            ? join(request)
            : Responses.notAllowed("invalid request method: " + method, "GET, POST");
      }
      String name = path.startsWith(CHANNELS + "/") ? path.substring(CHANNELS.length() + 1) : "/";
      if (name.contains("/")) {
        return Responses.error(NOT_FOUND, "this orderer serves only " + CHANNELS + "[/NAME]");
      }
      if (!ChannelConfig.isChannelId(name)) {
        return Responses.error(
            BAD_REQUEST, "invalid channel ID: use small letters, digits, dots and dashes");
      }
      if (method.equals(HttpMethod.GET)) {
        return describe(name, OK, List.of());
      }
      return method.equals(HttpMethod.DELETE)
          ? remove(name)
          : Responses.notAllowed("invalid request method: " + method, "GET, DELETE");
    } catch (RefusedException e) {
      return Responses.error(BAD_REQUEST, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return Responses.error(
          HttpResponseStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private FullHttpResponse list() throws IOException {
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

  private FullHttpResponse describe(String name, HttpResponseStatus status, List<String> warnings)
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

  private FullHttpResponse join(FullHttpRequest request) throws IOException, RefusedException {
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
      return Responses.notAllowed("cannot join: " + outcome.text(), "GET, DELETE");
    }
    if (!outcome.isAccepted()) {
      throw new RefusedException("cannot join: " + outcome.text());
    }
    FullHttpResponse response =
        describe(name, HttpResponseStatus.CREATED, channels.warnings(block));
    response.headers().set(HttpHeaderNames.LOCATION, CHANNELS + "/" + name);
    return response;
  }

  private static ByteString configBlock(FullHttpRequest request) throws RefusedException {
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

  private FullHttpResponse remove(String name) throws IOException {
    Outcome outcome = channels.remove(name);
    if (outcome.isAccepted()) {
      return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NO_CONTENT);
    }
    return Responses.error(
        outcome.kind() == Outcome.Kind.NOT_FOUND ? NOT_FOUND : BAD_REQUEST,
        "cannot remove: " + outcome.text());
  }
}
