import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The Java side of modeltest.Process: one line of JSON in, one line out. */
final class Protocol {
  /** A system that performs the actions of a spec. */
  interface Subject {
    /** Performs an action. The arguments are in the order of its parameters. */
    void perform(String action, String[] args) throws Exception;

    /** Adds the fields of the current state. An Iterable becomes an array, and other objects their toString. */
    void describe(Map<String, Object> fields) throws Exception;

    /** Stops the system. */
    void close() throws Exception;
  }

  /** Starts a system in the initial state of a spec. */
  interface Factory {
    Subject start(String spec, Properties settings) throws Exception;
  }

  /** The spec leaves a choice open, and the code chooses otherwise. */
  static final class Declined extends Exception {
    Declined() {
      this("the code chooses otherwise");
    }

    Declined(String reason) {
      super(reason, null, false, false);
    }
  }

  private final Factory factory;
  private Subject subject;

  private Protocol(Factory factory) {
    this.factory = factory;
  }

  /**
   * Answers requests until the input ends, and then halts the JVM without closing the last subject. From the call
   * on, System.out goes to the standard error; call it before anything logs.
   */
  static void serve(Factory factory) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    System.setOut(System.err);
    Gson gson = new GsonBuilder().serializeNulls().disableHtmlEscaping().create();
    var protocol = new Protocol(factory);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      out.print(gson.toJson(protocol.answer(JsonParser.parseString(line).getAsJsonObject())) + "\n");
      out.flush();
    }
    Runtime.getRuntime().halt(0); // shutdown hooks may wait for threads that a test holds
  }

  private Map<String, Object> answer(JsonObject request) {
    try {
      switch (request.get("op").getAsString()) {
        case "reset" -> reset(request);
        case "step" -> {
          var args = request.getAsJsonObject("args").entrySet().stream().map(arg -> arg.getValue().getAsString());
          subject.perform(request.get("action").getAsString(), args.toArray(String[]::new));
        }
        default -> { } // read
      }
      var fields = new LinkedHashMap<String, Object>();
      subject.describe(fields);
      fields.replaceAll((name, value) -> plain(value));
      return Map.of("fields", fields);
    } catch (Declined e) {
      return Map.of("declined", e.getMessage());
    } catch (Exception | AssertionError | LinkageError e) {
      e.printStackTrace();
      return Map.of("error", e.toString());
    }
  }

  private void reset(JsonObject request) throws Exception {
    Subject old = subject;
    subject = null;
    if (old != null) {
      old.close();
    }
    var settings = new Properties();
    for (var setting : request.getAsJsonObject("settings").entrySet()) {
      settings.setProperty(setting.getKey(), setting.getValue().getAsString());
    }
    subject = factory.start(request.get("spec").getAsString(), settings);
  }

  private static Object plain(Object value) {
    if (value instanceof Iterable<?> elements) {
      List<Object> list = new ArrayList<>();
      elements.forEach(element -> list.add(plain(element)));
      return list;
    }
    return value == null ? null : value.toString();
  }
}
