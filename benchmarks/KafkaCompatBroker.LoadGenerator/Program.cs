using System.Runtime.CompilerServices;
using KafkaCompatBroker.LoadGenerator.Librdkafka;
using KafkaCompatBroker.LoadGenerator.Limit;

namespace KafkaCompatBroker.LoadGenerator;

internal static class Program
{
    private const string Usage = """
        load-generator VERB --bootstrap HOST:PORT [options]; prints one JSON line
          topic    --topic T [--partitions N] [--replicas 1,2,3] [--spread] [--config key=value]...
                   creates a topic and waits for its leaders and replicas
          delete   --topic T
          topics   --topic PREFIX [--topics N] [--per-request R] [--first F] [--partitions N]   creates topics, one request after another
                   [--replication-factor F]
          untopics --topic PREFIX [--topics N] [--per-request R]        deletes them
          led      [--topics N]                                         how long until so many topics are named and have leaders
                   [--in-sync N]                                        and just so many replicas in sync
          produce  --topic T [--partitions N] [--connections C] [--depth D] [--batch-records R] [--record-bytes B] [--acks A]
                   [--codec gzip|snappy|lz4|zstd] [--idempotent]
          ping     [--connections C] [--depth D]                        ApiVersions round trips
          fetch    --topic T [--partitions N] [--connections C] [--max-bytes B] [--verify]   from offset 0, again and again
                   [--megabytes-per-second M] [--follow]                or once, and then waits for more
          paced    --topic T [--rate REQUESTS] [--batch-records R] [--record-bytes B]   produce to acknowledgement, open loop
                   [--connections C]
          tail     --topic T [--rate R] [--record-bytes B] [--share]    produce to consume, open loop
          share    --topic T [--connections MEMBERS] [--max-records R]  share groups fetch and accept what partition 0 holds
          share-hold  --topic T [--connections GROUPS] --pid P          memory of records that members keep
          idle     [--connections C] [--hold-pid P]                     memory of idle connections
          commit   --topic T [--partitions N] [--connections C] [--depth D]   offset commits, a new group each with one in flight
                   [--groups G]                                         or of so many groups in turns
          loaded   --group G                                            how long until the coordinator answers
          rebalance  --group G [--members M]                            a group forms, then takes in one more
          heartbeat  --group G [--members M]                            members in groups of 20 that beat every 3 s
          transactions  --topic T [--partitions N] [--connections PRODUCERS]   one record a transaction, version 2
          librdkafka    --topic T [--connections PRODUCERS] [--config key=value]...   the same by that client
          stream   --topic T [--rate R] [--record-bytes B] [--consumers N] [--config key=value]...
                   [--partitions N] [--commit] [--client-config key=value]...
                   a librdkafka producer at a fixed rate, and consumers that follow it; the topic must be empty
          sustained  --topic T [--record-bytes B] [--config key=value]...   a librdkafka producer at full speed
                   [--keys N]                                           with random keys out of so many
          catch-up --topic T --consumers N [--record-bytes B]           librdkafka consumers read from offset 0, again and again
          limit-append  --path DIRECTORY --batch-bytes B --rate REQUESTS [--partitions N] [--consumers N] [--replication-factor F]
                   no broker: a bare loop receives, checksums, writes and passes on
          limit-serve   --path FILE --batch-bytes B --rate RESPONSES --consumers N   no broker: a bare loop sends from the file
          connect  [--connections C] [--scram USER:PASSWORD]            connects, asks for versions, logs in, and again
          acls     [--topics N]                                         one ACL each for so many topics
        connect, produce, ping, fetch: --tls FILE (the broker's certificate in DER)
        common: --seconds S (5)  --warmup S (2)  --bytes TOTAL (ends earlier)  --pid BROKER_PID (measures its CPU)...
        """;

    private static int Main(string[] arguments)
    {
        // Callbacks on the epoll thread itself: the generator must not be the slower side.
        Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");
        if (arguments.Length == 0 || arguments[0] is "--help" or "-h")
        {
            Console.WriteLine(Usage);
            return arguments.Length == 0 ? 2 : 0;
        }
        try
        {
            var options = LoadOptions.Parse(arguments[1..]);
            LoadResult result = arguments[0] switch
            {
                "topic" => TopicSetup.Create(options),
                "delete" => TopicSetup.Delete(options),
                "topics" => TopicLoad.Create(options),
                "untopics" => TopicLoad.Delete(options),
                "led" => TopicLoad.AwaitAll(options),
                "produce" => Load.Run(options, (client, index) => new ProduceConnection(client, options, index)),
                "ping" => Load.Run(options, (client, index) => new PingConnection(client, options, index)),
                "fetch" => Load.Run(options, (client, index) => new FetchConnection(client, options, index)),
                "tail" => TailLoad.Run(options),
                "paced" => PacedProduceLoad.Run(options),
                "share" => ShareLoad.Run(options),
                "share-hold" => ShareLoad.Hold(options),
                "idle" => IdleLoad.Run(options),
                "commit" => CommitLoad(options),
                "loaded" => Coordinators.AwaitLoaded(options),
                "rebalance" => RebalanceLoad.Run(options),
                "heartbeat" => HeartbeatLoad.Run(options),
                "librdkafka" => LibraryTransactionLoad.Run(options),
                "stream" => StreamLoad.Run(options),
                "sustained" => SustainedLoad.Run(options),
                "catch-up" => CatchUpLoad.Run(options),
                "limit-append" => LimitLoad.Append(options),
                "limit-serve" => LimitLoad.Serve(options),
                "transactions" => TransactionLoad.Run(options),
                "connect" => SecurityLoad.Connect(options),
                "acls" => SecurityLoad.CreateAcls(options),
                _ => throw new ArgumentException($"unknown verb {arguments[0]}"),
            };
            Console.WriteLine(result.ToJson(arguments[0]));
            return result.Errors == 0 ? 0 : 1;
        }
        catch (Exception exception)
            when (exception is ArgumentException or IOException or System.Net.Sockets.SocketException or Confluent.Kafka.KafkaException)
        {
            Console.Error.WriteLine(exception.Message);
            return 2;
        }
    }

    private static LoadResult CommitLoad(LoadOptions options)
    {
        using (var client = new WireClient(options.Bootstrap)) Coordinators.Find(client, options.GroupName, Coordinators.Group);
        StrongBox<int> commits = new();
        return Load.Run(options, (client, index) => new CommitConnection(client, options, index, commits));
    }
}
