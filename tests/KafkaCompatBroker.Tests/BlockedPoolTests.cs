using System.Net;
using System.Net.Sockets;
using System.Text;
using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

/// <summary>Every thread of .NET's pool is blocked from before the start until after the disposal, so the tests only block too.</summary>
[Collection(nameof(WholeProcess))]
public sealed class BlockedPoolTests : IDisposable
{
    private readonly ManualResetEventSlim _released = new();
    private readonly int _threadsMax;
    private readonly int _portThreadsMax;

    public BlockedPoolTests() => ThreadPool.GetMaxThreads(out _threadsMax, out _portThreadsMax);

    public void Dispose()
    {
        _released.Set();
        ThreadPool.SetMaxThreads(_threadsMax, _portThreadsMax);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void A_broker_serves_producers_groups_and_transactions_and_restarts(bool isPortable, bool isSecured) => WhileBlocked(() =>
    {
        KafkaBrokerOptions options = Clients.WithTopic(partitions: 2);
        options.Properties["socket.portable.transport.enable"] = $"{isPortable}";
        options.Tls = isSecured;
        string? user = isSecured ? "alice" : null;
        if (user is not null) options.Users[user] = "secret";
        using KafkaBroker broker = Finish(KafkaBroker.StartAsync(options));

        Transact(broker, user);
        Finish(broker.RestartAsync());
        Assert.Equal("a", Consume(broker, user, GroupProtocol.Consumer));
        Finish(broker.WaitUntilConsumedAsync("g", "t"));

        // A fetch that finds nothing ends by a timer, and so does this wait.
        Assert.Throws<TimeoutException>(() => Finish(broker.WaitForRecordsAsync("t", 2, TimeSpan.FromMilliseconds(50))));
    });

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public void A_cluster_replicates_and_fails_over(bool isSecured) => WhileBlocked(() =>
    {
        KafkaBrokerOptions options = Clients.WithTopic(partitions: 3);
        options.Tls = isSecured;
        options.Properties["socket.portable.transport.enable"] = $"{!isSecured}";
        using KafkaCluster cluster = Finish(KafkaCluster.StartAsync(3, options));
        Transact(cluster, user: null);

        KafkaBroker leader = Finish(cluster.MoveLeaderAsync("t"));
        leader.Pause();
        leader.Resume();
        Finish(leader.KillAsync());
        Assert.Equal("a", Consume(cluster, user: null, GroupProtocol.Classic));
        Finish(leader.RestartAsync());
        Finish(cluster.MoveLeaderAsync("t", to: leader));
        Finish(leader.StopAsync());

        Assert.Equal("a", Assert.Single(Finish(cluster.ReadRecordsAsync("t"))).Value);
    });

    [Fact]
    public void The_registry_the_console_and_the_metrics_respond() => WhileBlocked(() =>
    {
        using KafkaBroker broker = Finish(KafkaBroker.StartAsync(new() { EnableConsole = true, EnableSchemaRegistry = true }));

        Assert.Contains("\"id\":1", Call(broker.SchemaRegistryUrl, "POST /subjects/s/versions", """{"schema":"\"int\""}"""));
        Assert.Contains("int", Call(broker.SchemaRegistryUrl, "GET /schemas/ids/1", ""));
        Assert.StartsWith("HTTP/1.1 200", Call(broker.ConsoleUrl, "POST /console/api/overview", "{}"));
        Assert.Contains("kafka_server", Call(broker.ConsoleUrl, "GET /metrics", ""));
    });

    private static T Finish<T>(Task<T> task)
    {
        Finish((Task)task);
        return task.Result;
    }

    private static void Finish(Task task) => task.GetAwaiter().GetResult();

    private static void Transact(EmbeddedKafka kafka, string? user)
    {
        using IProducer<string?, string> producer = kafka.Producer(static config => config.TransactionalId = "x", user);
        producer.InitTransactions(Clients.Timeout);
        producer.BeginTransaction();
        producer.Produce(new TopicPartition("t", 0), new() { Value = "a" });
        producer.CommitTransaction(Clients.Timeout);
    }

    private static string Consume(EmbeddedKafka kafka, string? user, GroupProtocol protocol)
    {
        using IConsumer<string?, string> consumer = kafka.Consumer(config => config.GroupProtocol = protocol, user);
        ConsumeResult<string?, string> record = consumer.Consume(Clients.Timeout);
        consumer.Commit(record);
        consumer.Close();
        return record.Message.Value;
    }

    // HttpClient needs the pool.
    private static string Call(string url, string request, string body)
    {
        string address = new Uri(url).Authority;
        using TcpClient client = new();
        client.Connect(IPEndPoint.Parse(address));
        client.GetStream().Write(Encoding.ASCII.GetBytes(
            $"{request} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\nX-Kafka-Console: 1\r\nContent-Type: application/json\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}"));
        using StreamReader response = new(client.GetStream());
        return response.ReadToEnd();
    }

    private void WhileBlocked(Action test)
    {
        ThreadPool.GetMinThreads(out int threads, out _);
        threads = Math.Max(threads, Environment.ProcessorCount);
        Assert.True(ThreadPool.SetMaxThreads(threads, _portThreadsMax));
        for (int count = 0; count < 4 * threads; count++) ThreadPool.QueueUserWorkItem(_ => _released.Wait());
        Task running = Task.Factory.StartNew(test, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Assert.True(((IAsyncResult)running).AsyncWaitHandle.WaitOne(2 * Clients.Timeout), "Something waits for the thread pool.");
        Finish(running);
    }
}
