using KafkaCompatBroker.Client;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Doctor;

/// <summary>kafka-broker doctor: prints what is wrong or unsafe in a cluster. The exit codes are those of monitoring plug-ins.</summary>
internal static class DoctorTool
{
    private const int NotExamined = 3;
    private const int TopicsNamedMax = 20;

    // A cluster that is down is reported soon.
    private const string TimeoutMs = "10000";

    public static CommandGroup Commands { get; } = new(
        "doctor",
        """
        says what is wrong or unsafe in a running cluster, and how to fix it. It changes nothing.
        It exits with 0 without findings, 1 with warnings, 2 with a critical finding, and 3 if it cannot examine the cluster.
        """,
        [
            // No servers mean a cluster that cannot be examined. A usage error exits with 1, which a monitor takes for warnings.
            BalanceClient.Server with { MayBeEmpty = true },
            Option.Config, new("json", null, "Prints one JSON object instead of text."),
        ],
        Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        try
        {
            ClusterConnection connection = ClusterConnection.Choose(context, given);
            connection.Properties.TryAdd("request.timeout.ms", TimeoutMs);
            connection.Properties.TryAdd("default.api.timeout.ms", connection.Properties["request.timeout.ms"]);
            using ClusterClient client = new(connection.Settings(context));
            Examination examination = new(client);
            Finding[] findings = examination.Run(context.WallClockMs).ToArray(finding => WithConnection(finding, connection));
            if (given.Has("json")) PrintJson(context, findings, examination);
            else PrintText(context, findings, examination);
            return findings.Length == 0 ? 0 : findings[0].IsCritical ? 2 : 1;
        }
        catch (Exception problem) when (problem is UsageException || ToolFailure.Covers(problem))
        {
            // A call that was retried until its time ran out has only Kafka's words for that. The last attempt knows the reason.
            Exception reason = problem is TimeoutException { InnerException: { } lastAttempt } ? lastAttempt : problem;
            string message = $"The cluster cannot be examined: {reason.Message}";
            if (message.Contains("certificate", StringComparison.Ordinal) && message.Contains("expired", StringComparison.Ordinal))
            {
                message += $"\n{Findings.Renew}";
            }

            if (given.Has("json")) context.Out.WriteLine($$"""{"error":{{Json.Quote(message)}}}""");
            else context.Error.WriteLine(message);
            return NotExamined;
        }
    }

    // Unlike Kafka's scripts, our own commands find the node's identity by themselves.
    private static Finding WithConnection(Finding finding, ClusterConnection connection) =>
        connection.HasNodeCredentials && finding.Command?.StartsWith("kafka-broker ", StringComparison.Ordinal) == true ? finding
            : finding.WithConnection(connection.AsOptions);

    private static void PrintText(ToolContext context, Finding[] findings, Examination examination)
    {
        context.Out.WriteLine("Releases:");
        foreach (string release in ReleaseMix.Describe(examination.Nodes)) Line(release);
        context.Out.WriteLine();
        foreach (Finding finding in findings)
        {
            context.Out.WriteLine($"{finding.Severity.ToUpperInvariant()} {finding.Kind}: {finding.Summary}");
            string more = finding.Topics.Length > TopicsNamedMax ? $" and {finding.Topics.Length - TopicsNamedMax} more" : "";
            if (finding.Topics.Length > 0) Line($"Topics: {string.Join(", ", finding.Topics.Take(TopicsNamedMax))}{more}");
            if (finding is { Nodes.Length: > 0, Details: [] }) Line($"Nodes: {string.Join(", ", finding.Nodes)}");
            foreach (string detail in finding.Details) Line(detail);
            Line(finding.Remedy);
            if (finding.Command is not null) Line($"  {finding.Command}");
            context.Out.WriteLine();
        }

        foreach (string line in examination.NotChecked) context.Out.WriteLine($"Not checked: {line}");
        int critical = findings.Count(static finding => finding.IsCritical);
        context.Out.WriteLine(findings.Length == 0 ? "No findings." : $"Critical: {critical}. Warnings: {findings.Length - critical}.");

        // Details quote certificates, rules and other nodes, which must not control the terminal.
        void Line(string text) => context.Out.WriteLine("  " + ShellText.OneLine(text));
    }

    private static void PrintJson(ToolContext context, Finding[] findings, Examination examination)
    {
        IEnumerable<string> objects = findings.Select(static finding =>
            $"\n{{\"kind\":{Json.Quote(finding.Kind)},\"severity\":\"{finding.Severity}\",\"summary\":{Json.Quote(finding.Summary)},"
            + $"\"topics\":{List(finding.Topics)},\"nodes\":[{string.Join(',', finding.Nodes)}],\"details\":{List(finding.Details)},"
            + $"\"remedy\":{Json.Quote(finding.Remedy)},\"command\":{Json.Quote(finding.Command)}}}");
        string nodes =
            string.Join(',', examination.Nodes.Select(static node => $$"""{"id":{{node.Id}},"release":{{Json.Quote(node.Release)}}}"""));
        context.Out.WriteLine(
            $$"""{"findings":[{{string.Join(',', objects)}}],"notChecked":{{List(examination.NotChecked)}},"nodes":[{{nodes}}]}""");

        static string List(IEnumerable<string> texts) => $"[{string.Join(',', texts.Select(Json.Quote))}]";
    }
}
