import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.mockito.Mockito;

/** Stubs, interceptors and access to private fields. */
final class Proxies {
  private Proxies() { }

  /** Intercepts a call. {@code proceed} calls the real method. */
  interface Around {
    Object call(String method, Object[] args, Callable<Object> proceed) throws Exception;
  }

  /** Returns an implementation of an interface whose calls reach the real object through {@code around}. */
  static <T> T intercept(Class<T> type, Supplier<T> real, Around around) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) ->
        around.call(method.getName(), args, () -> {
          try {
            return method.invoke(real.get(), args);
          } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
          }
        })));
  }

  /** Returns an implementation of an interface that forwards each call to the current result of {@code real}. */
  static <T> T forward(Class<T> type, Supplier<T> real) {
    return intercept(type, real, (method, args, proceed) -> proceed.call());
  }

  /** Returns an implementation of an interface whose methods return the results given for their names, or null. */
  static <T> T answering(Class<T> type, Map<String, Object> results) {
    return intercept(type, null, (method, args, proceed) -> results.get(method));
  }

  /** Returns an object whose methods do nothing. */
  static <T> T stub(Class<T> type) {
    return Mockito.mock(type, Mockito.withSettings().stubOnly());
  }

  /** Returns a field that {@code type} declares. */
  @SuppressWarnings("unchecked")
  static <T> T peek(Class<?> type, Object object, String name) throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return (T) field.get(object);
  }
}
