import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Four producers send records with random keys at a fixed rate, and a group reads them. The clients have their defaults.
 * One JVM runs all slices, so that its own compiler is idle while a broker is measured. Each line of input is a slice:
 * BOOTSTRAP TOPIC RATE LEAD_IN_SECONDS SECONDS. It prints "begin" and "end" around the measured time, and then one line of JSON.
 */
public final class KeyedLoad {
    private static final int PRODUCERS = 4, MEMBERS = 2, KEY_BYTES = 8, VALUE_BYTES = 1024;
    private static final long SECOND = 1_000_000_000, TICK = 1_000_000;
    private static final long WAIT_SECONDS = 120;

    private final String bootstrap, topic;
    private final double rate;
    private final long leadIn, length;
    private final Latencies endToEnd = new Latencies(), sleeper = new Latencies();
    private final AtomicLong sent = new AtomicLong(), requests = new AtomicLong(), received = new AtomicLong();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final BitSet seen = new BitSet();
    private final int[] assigned = new int[MEMBERS];
    private final CountDownLatch ready = new CountDownLatch(1);
    private volatile long measuredFrom = Long.MAX_VALUE;
    private volatile boolean isDone;

    private KeyedLoad(String[] words) {
        bootstrap = words[0];
        topic = words[1];
        rate = Double.parseDouble(words[2]);
        leadIn = (long) (Double.parseDouble(words[3]) * SECOND);
        length = (long) (Double.parseDouble(words[4]) * SECOND);
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try {
            for (String line; (line = input.readLine()) != null; ) {
                System.out.println(new KeyedLoad(line.split(" ")).run().entrySet().stream()
                    .map(figure -> "\"" + figure.getKey() + "\":" + figure.getValue()).collect(Collectors.joining(",", "{", "}")));
            }
        } catch (Exception cause) {
            cause.printStackTrace();
            System.exit(1);
        }
    }

    private Map<String, Number> run() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> members = new ArrayList<>(), senders = new ArrayList<>();
        for (int member = 0; member < MEMBERS; member++) members.add(threads.submit(consumer(member)));
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        for (int index = 0; index < PRODUCERS; index++) {
            Map<String, Object> properties = Map.of("bootstrap.servers", bootstrap, "client.id", "producer-" + index);
            producers.add(new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()));
            producers.get(index).partitionsFor(topic);
        }
        if (!ready.await(WAIT_SECONDS, TimeUnit.SECONDS)) throw new IllegalStateException("the group did not form", failure.get());

        long start = System.nanoTime();
        measuredFrom = start + leadIn;
        for (int index = 0; index < PRODUCERS; index++) senders.add(threads.submit(sender(producers.get(index), index, start)));
        sleepUntil(measuredFrom);
        System.out.println("begin");
        for (long due = measuredFrom; due < measuredFrom + length; due += TICK) sleeper.add(sleepUntil(due) - due);
        System.out.println("end");

        for (Future<?> sender : senders) sender.get();
        long deadline = System.nanoTime() + WAIT_SECONDS * SECOND;
        while (received.get() < sent.get() && failure.get() == null && System.nanoTime() < deadline) Thread.sleep(10);
        isDone = true;
        for (Future<?> member : members) member.get();
        threads.shutdown();
        if (failure.get() != null) throw failure.get();
        if (received.get() != sent.get()) throw new IllegalStateException(sent + " records were sent, and " + received + " read");
        return figures();
    }

    /** A producer that is a second behind at the end gives up. What it has not sent lowers the rate of the slice. */
    private Callable<Void> sender(KafkaProducer<byte[], byte[]> producer, int index, long start) {
        return () -> {
            try (producer) {
                byte[] key = new byte[KEY_BYTES], value = new byte[VALUE_BYTES];
                ThreadLocalRandom.current().nextBytes(value);
                long end = measuredFrom + length;
                for (int number = index; ; number += PRODUCERS) {
                    long due = start + (long) (number * (SECOND / rate));
                    if (due >= end || sleepUntil(due) > end + SECOND) break;
                    ThreadLocalRandom.current().nextBytes(key);
                    // The producer copies both arrays before send returns.
                    ByteBuffer.wrap(value).putLong(due).putInt(number);
                    producer.send(new ProducerRecord<>(topic, key, value), (metadata, cause) -> {
                        if (cause != null) failure.compareAndSet(null, cause);
                    });
                    sent.incrementAndGet();
                }
                producer.flush();
                var total = new MetricName("request-total", "producer-metrics", "", Map.of("client-id", "producer-" + index));
                requests.addAndGet(((Number) producer.metrics().get(total).metricValue()).longValue());
                return null;
            }
        };
    }

    private Runnable consumer(int member) {
        Map<String, Object> properties = Map.of("bootstrap.servers", bootstrap, "group.id", topic, "auto.offset.reset", "earliest");
        return () -> {
            try (var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(topic));
                int partitions = consumer.partitionsFor(topic).size();
                while (!isDone) {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) receive(record.value());
                    if (ready.getCount() > 0) noteAssignment(member, consumer.assignment().size(), partitions);
                }
            } catch (RuntimeException cause) {
                failure.compareAndSet(null, cause);
            }
        };
    }

    private synchronized void noteAssignment(int member, int count, int partitions) {
        assigned[member] = count;
        if (Arrays.stream(assigned).allMatch(each -> each > 0) && Arrays.stream(assigned).sum() == partitions) ready.countDown();
    }

    private void receive(byte[] value) {
        ByteBuffer fields = ByteBuffer.wrap(value);
        long due = fields.getLong();
        int number = fields.getInt();
        if (due >= measuredFrom) endToEnd.add(System.nanoTime() - due);
        synchronized (seen) {
            if (seen.get(number)) throw new IllegalStateException("record " + number + " was read twice");
            seen.set(number);
        }
        received.incrementAndGet();
    }

    private Map<String, Number> figures() {
        Map<String, Number> figures = new LinkedHashMap<>();
        figures.put("sentRecords", sent.get());
        figures.put("sentRequests", requests.get());
        figures.put("records", endToEnd.count());
        figures.put("bytes", endToEnd.count() * VALUE_BYTES);
        for (String percentile : List.of("10", "25", "50", "75", "90", "95", "98", "99", "99.9", "99.99")) {
            figures.put("p" + percentile.replace(".", "") + "Us", endToEnd.percentileUs(Double.parseDouble(percentile)));
        }
        figures.put("clientPauseP999Us", sleeper.percentileUs(99.9));
        figures.put("clientPauseMaxUs", sleeper.percentileUs(100));
        return figures;
    }

    /** Returns the time of waking. */
    private static long sleepUntil(long due) {
        long now;
        while ((now = System.nanoTime()) < due) LockSupport.parkNanos(due - now);
        return now;
    }
}
