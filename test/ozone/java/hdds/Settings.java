import java.util.Properties;

/** The settings and fixes of a spec. */
record Settings(Properties values) {
  /** Reports whether a switch or a fix is on. */
  boolean is(String name) {
    return is(name, "true") || is(name, "on");
  }

  boolean is(String name, String value) {
    return value.equals(values.getProperty(name));
  }

  int get(String name) {
    return Integer.parseInt(values.getProperty(name));
  }

  /** Returns the number in a name of the spec, such as dn1, c2 or w1. */
  static int number(String name) {
    return name.charAt(name.length() - 1) - '0';
  }
}
