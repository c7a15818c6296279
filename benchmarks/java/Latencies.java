import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of microseconds, accurate to 1 %. It does not grow, so it gives the garbage collector no work. Thread-safe. */
final class Latencies {
    private static final double BUCKETS_PER_E = 100;

    private final AtomicLongArray counts = new AtomicLongArray(2000);

    void add(long nanoseconds) {
        int bucket = (int) Math.round(Math.log(Math.max(1, nanoseconds / 1000)) * BUCKETS_PER_E);
        counts.incrementAndGet(Math.min(bucket, counts.length() - 1));
    }

    long count() {
        long count = 0;
        for (int bucket = 0; bucket < counts.length(); bucket++) count += counts.get(bucket);
        return count;
    }

    double percentileUs(double percentile) {
        double left = count() * (percentile / 100);
        int bucket = 0;
        while ((left -= counts.get(bucket)) > 0) bucket++;
        return Math.exp(bucket / BUCKETS_PER_E);
    }
}
