using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Balance;

/// <summary>The requests that kafka-broker nodes and kafka-broker balance share, and the wait for a command to finish.</summary>
internal sealed class BalanceClient(ToolContext context, GivenOptions given, ClientSettings? settings = null) : IDisposable
{
    public static readonly Option NoWait = new("no-wait", null, "Returns once the command is accepted, without showing its progress.");
    public static readonly Option Timeout =
        new("timeout", "SECONDS", "Exits with 1 if the command has not finished by then. The operation continues.");
    public static readonly Option Server = Option.Server.WithDefaultCluster();

    private const int PollMs = 250;
    private const int ProgressMs = 2_000;
    private const int StandstillMs = 20_000;

    private readonly long _deadlineMs = given.Int(Timeout.Name) is { } seconds ? context.NowMs + (seconds * 1000L) : long.MaxValue;

    public ClusterClient Cluster { get; } = Connect(settings ?? ClusterConnection.Choose(context, given).Settings(context), given);

    public static string Size(double bytes) => CopyReport.Size(bytes);

    /// <summary>The time is left out where it would mislead: while nothing is being copied, and when it is shorter than a round.</summary>
    public static string Progress(DescribeBalanceResponse status) =>
        status.MovesLeft == 0 ? (status.Obstacles.Length > 0 ? "nothing can move now" : "no steps left")
        : $"{status.MovesLeft} steps left, {status.Moves.Length} running, {Size(status.BytesLeft)} to copy" + status.SecondsLeft switch
        {
            _ when status.Moves.Length == 0 => "",
            < 10 => "",
            < 120 => $", about {status.SecondsLeft} s",
            < 7200 => $", about {status.SecondsLeft / 60} min",
            _ => $", about {status.SecondsLeft / 3600} h",
        };

    public void Dispose() => Cluster.Dispose();

    /// <summary>Whether the bootstrap server is a broker of this product; it may still have a controller of Apache Kafka.</summary>
    public bool HasBalancer() =>
        Cluster.Retry("apiVersions", () => Cluster.Any().Served.ApiKeys.Any(static api => api.ApiKey == (short)ApiKey.AlterBalance));

    public DescribeBalanceResponse Describe()
    {
        DescribeBalanceResponse response = Call(new DescribeBalanceRequest());
        return response.ErrorCode == ErrorCode.None ? response : throw new ToolFailure(response.ErrorMessage ?? response.ErrorCode.Text());
    }

    /// <summary>Sends a command, and repeats it while it cannot begin yet.</summary>
    public AlterBalanceResponse Alter(BalanceOperation operation, AlterBalanceRequest request, bool needsSizes = false)
    {
        request.Operation = (sbyte)operation;
        if (needsSizes) request.Disks = ReadDisks().ToArray(DiskReports.Encode);
        string? shown = null;
        while (true)
        {
            AlterBalanceResponse response = Call(request);
            if (response.ErrorCode == ErrorCode.None) return response;
            string message = response.ErrorMessage ?? response.ErrorCode.Text();
            if (response.ErrorCode != ErrorCode.NotEnoughReplicas || given.Has(NoWait.Name)) throw new ToolFailure(message);
            if (message != shown) context.Say(shown = message);
            Pause("The command has not begun.");
        }
    }

    /// <summary>The disks of the brokers that can be reached.</summary>
    public List<ReportDisksRequest> ReadDisks()
    {
        List<ReportDisksRequest> reports = [];
        foreach (int id in Cluster.Metadata("listNodes", []).Brokers.Select(static broker => broker.NodeId))
        {
            Cluster.Attempt(() =>
            {
                var response = Cluster.BrokerIfReachable(id)?.Call(PartitionRequests.DescribeLogDirs(partitions: null));
                if (response?.ErrorCode == ErrorCode.None) reports.Add(DiskReports.Condense(id, response));
            });
        }

        return reports;
    }

    /// <summary>Shows the progress of a command until it has finished. Ending the tool does not end the command.</summary>
    /// <param name="pending">What is still to happen; null when nothing is.</param>
    /// <param name="wayOut">The arguments of kafka-broker that withdraw the command; null if there are none.</param>
    /// <returns>The last status; null with --no-wait.</returns>
    public DescribeBalanceResponse? WaitFor(Func<DescribeBalanceResponse, string?> pending, string? wayOut)
    {
        if (given.Has(NoWait.Name))
        {
            context.Say("The command is accepted. kafka-broker nodes shows its progress.");
            return null;
        }

        HashSet<string> obstacles = [];
        string? shown = null;
        long dueMs = 0;
        long shownAtMs = context.NowMs;
        for (DescribeBalanceResponse status = Describe(); ; status = Describe())
        {
            string? line = pending(status);
            foreach (string obstacle in status.Obstacles.Where(obstacle => line is not null && obstacles.Add(obstacle)))
            {
                context.Say(obstacle);
            }

            if (line is null) return status;
            if (line != shown && context.NowMs >= dueMs)
            {
                context.Say(line);
                shown = line;
                shownAtMs = context.NowMs;
                dueMs = context.NowMs + ProgressMs;
            }

            bool standsStill = context.NowMs - shownAtMs >= StandstillMs;
            if (standsStill && obstacles.Add($"standstill {shownAtMs}"))
            {
                context.Say($"Nothing has changed for {StandstillMs / 1000} seconds. kafka-broker doctor may know why.");
            }

            if (wayOut is not null && obstacles.Count > 0)
            {
                context.Say($"Ctrl-C ends only this display. To withdraw the command: kafka-broker {wayOut}");
                wayOut = null;
            }

            Pause("The operation continues; kafka-broker nodes shows its progress.");
        }
    }

    private static ClusterClient Connect(ClientSettings settings, GivenOptions given)
    {
        // --timeout also holds while no server responds.
        long limitMs = Math.Max(1, given.Int(Timeout.Name) ?? int.MaxValue) * 1000L;
        return new(settings with
        {
            ApiTimeoutMs = (int)Math.Min(settings.ApiTimeoutMs, limitMs),
            RequestTimeoutMs = (int)Math.Min(settings.RequestTimeoutMs, limitMs),
        });
    }

    public void Pause(string state)
    {
        if (context.NowMs >= _deadlineMs || context.Stop.WaitHandle.WaitOne(PollMs)) throw new ToolFailure($"Stopped waiting. {state}");
    }

    // In a mixed cluster the bootstrap server may be Apache Kafka, which does not know these requests.
    private TResponse Call<TResponse>(IRequestFor<TResponse> request)
        where TResponse : IMessage<TResponse> => Cluster.Retry($"{request.ApiKey}", () =>
        {
            IEnumerable<ServerConnection?> servers = HasBalancer() ? [Cluster.Any()]
                : Cluster.Settings.AreControllers ? throw new ToolFailure("The active controller has no balancer. Is it Apache Kafka?")
                : Cluster.Metadata("listNodes", []).Brokers.Select(broker => Cluster.BrokerIfReachable(broker.NodeId));
            ServerConnection server = servers.FirstOrDefault(server => server?.Served.ApiKeys.Any(
                api => api.ApiKey == (short)request.ApiKey) == true)
                ?? throw new ToolFailure("No broker of this cluster has a balancer. With Apache Kafka only balance --dry-run works.");
            TResponse response = server.Call(request);

            // A broker forwards these requests to the active controller, but a controller does not.
            bool hasMoved = Cluster.Settings.AreControllers && response is DescribeBalanceResponse { ErrorCode: ErrorCode.NotController }
                or AlterBalanceResponse { ErrorCode: ErrorCode.NotController };
            return hasMoved ? throw new ServerErrorException(ErrorCode.NotController, null) : response;
        });
}
