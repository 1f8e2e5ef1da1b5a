import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.Callable;

/** Reads and replaces private parts of released classes. */
final class Reflect {
  /** Stands between a caller and an object. It can delay a call, or answer it itself. */
  interface Interceptor {
    Object call(String method, Object[] args, Callable<Object> proceed) throws Exception;
  }

  /** Returns the value at a path of fields, such as "state.log". */
  @SuppressWarnings("unchecked")
  static <T> T get(Object o, String path) {
    try {
      for (String name : path.split("\\.")) {
        o = field(o, name).get(o);
      }
      return (T) o;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  static void set(Object o, String name, Object value) {
    try {
      field(o, name).set(o, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  static boolean has(Object o, String name) {
    return find(o, name) != null;
  }

  /** Calls the method with this name and number of arguments. */
  @SuppressWarnings("unchecked")
  static <T> T call(Object o, String name, Object... args) throws Exception {
    for (Class<?> c = o.getClass(); c != null; c = c.getSuperclass()) {
      for (Method m : c.getDeclaredMethods()) {
        if (m.getName().equals(name) && m.getParameterCount() == args.length) {
          return (T) invoke(m, o, args);
        }
      }
    }
    throw new NoSuchMethodException(o.getClass().getName() + "." + name);
  }

  /** Replaces the object in a field by one that passes all calls of an interface through an interceptor. */
  static void intercept(Object owner, String name, Class<?> type, Interceptor interceptor) {
    set(owner, name, Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Handler(get(owner, name), interceptor)));
  }

  /** Returns the object behind an interceptor, or the object itself. */
  static Object target(Object o) {
    return Proxy.isProxyClass(o.getClass()) ? ((Handler) Proxy.getInvocationHandler(o)).target : o;
  }

  private record Handler(Object target, Interceptor interceptor) implements InvocationHandler {
    @Override
    public Object invoke(Object proxy, Method method, Object[] args) throws Exception {
      return interceptor.call(method.getName(), args, () -> Reflect.invoke(method, target, args));
    }
  }

  private static Object invoke(Method m, Object o, Object[] args) throws Exception {
    m.setAccessible(true);
    try {
      return m.invoke(o, args);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  private static Field field(Object o, String name) {
    Field f = find(o, name);
    if (f == null) {
      throw new IllegalStateException(o.getClass().getName() + " has no field " + name);
    }
    f.setAccessible(true);
    return f;
  }

  private static Field find(Object o, String name) {
    for (Class<?> c = o.getClass(); c != null; c = c.getSuperclass()) {
      for (Field f : c.getDeclaredFields()) {
        if (f.getName().equals(name)) {
          return f;
        }
      }
    }
    return null;
  }
}
