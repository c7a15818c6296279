import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Many runs of Apache Kafka's command-line tools in one JVM. A line of input is a class and its arguments, parted by tabs; the answer is
 * what the tool printed and a line with a zero character and the exit code. With --errors-apart standard error is told only of a tool that
 * fails.
 */
public class ToolSession {
    static final class Ended extends RuntimeException {
        Ended() {
            super("", null, false, false);
        }

        // Tools print what they catch.
        @Override
        public String toString() {
            return "";
        }
    }

    // A tool may catch what ends it, and end again with another code.
    private static Integer firstCode;

    public static void main(String[] arguments) throws Exception {
        // Kafka 4.4 has moved the class.
        interceptExit("org.apache.kafka.common.utils.Exit");
        interceptExit("org.apache.kafka.common.utils.internals.Exit");
        boolean errorsApart = Arrays.asList(arguments).contains("--errors-apart");
        PrintStream answers = System.out;
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split("\t", -1);
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            PrintStream to = new PrintStream(printed, true, StandardCharsets.UTF_8);
            System.setOut(to);
            ByteArrayOutputStream errors = new ByteArrayOutputStream();
            System.setErr(errorsApart ? new PrintStream(errors, true, StandardCharsets.UTF_8) : to);
            int code = run(words[0], Arrays.copyOfRange(words, 1, words.length));
            to.flush();
            answers.write(printed.toByteArray());
            if (code != 0) answers.write(errors.toByteArray());
            answers.print("\n\0" + code + "\n");
            answers.flush();
        }
    }

    private static boolean exists(String name) {
        return ClassLoader.getSystemResource(name.replace('.', '/') + ".class") != null;
    }

    private static void interceptExit(String name) throws ReflectiveOperationException {
        if (!exists(name)) return;
        Class<?> type = Class.forName(name + "$Procedure");
        Object procedure = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, values) -> {
            end((Integer) values[0]);
            return null;
        });
        Class.forName(name).getMethod("setExitProcedure", type).invoke(null, procedure);
        Class.forName(name).getMethod("setHaltProcedure", type).invoke(null, procedure);
    }

    private static void end(int code) {
        if (firstCode == null) firstCode = code;
        throw new Ended();
    }

    private static int run(String name, String[] arguments) {
        firstCode = null;
        // Kafka 4.4 has moved the last tools of kafka.admin.
        if (!exists(name)) name = name.replace("kafka.admin.", "org.apache.kafka.tools.");
        try {
            Class.forName(name).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (Throwable failure) {
            if (firstCode == null) {
                failure.printStackTrace();
                return 1;
            }
        }
        return firstCode == null ? 0 : firstCode;
    }
}
