using System.Security.Authentication;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Suite.Reports;

namespace KafkaCompatBroker.Suite;

/// <summary>From the command line to the reports and the exit code.</summary>
internal static class SuiteCommand
{
    public static int Run(IReadOnlyList<string> arguments, TextWriter output, TextWriter progress, CancellationToken token)
    {
        try
        {
            SuiteOptions options = SuiteOptions.Parse(arguments);
            string? introduction = options.Page is null ? null : Report.Introduction(File.ReadAllText(options.Page));
            if (!options.Checks.Any() && !options.ClientTests.Any()) throw new SuiteException("No check matches --filter and --only.");
            Directory.CreateDirectory(options.Output);
            List<TargetResults> targets = [];
            foreach (TargetArgument argument in options.Targets)
            {
                // Two targets of one name could not be told apart in the reports.
                TargetArgument named = targets is [var first] && first.Name == argument.Name
                    ? argument with { Name = argument.Name + " (second)" } : argument;
                string logs = Path.Combine(options.Output, $"target-{targets.Count + 1}");
                targets.Add(new TargetRun(options, named, logs, progress).Run(token));
            }

            Report report = new(targets);
            output.Write(report.Text());
            File.WriteAllText(Path.Combine(options.Output, "results.txt"), report.Text());
            JUnitXml.Of(targets).Save(Path.Combine(options.Output, "junit.xml"));
            if (options.Page is not null) File.WriteAllText(options.Page, introduction + report.Markdown());
            progress.WriteLine($"results.txt, junit.xml and logs are in {options.Output}");
            return targets.Any(target => target.Results.Any(result => result.Outcome == Outcome.Failed)) ? 1 : 0;
        }
        catch (OperationCanceledException)
        {
            progress.WriteLine("The suite was interrupted.");
            return 2;
        }
        catch (Exception cause) when (cause is SuiteException or IOException or TimeoutException or UnauthorizedAccessException
            or AuthenticationException or ServerErrorException or BrokerConfigException)
        {
            progress.WriteLine($"The suite cannot run: {cause.Message}");
            return 2;
        }
    }
}
