using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Compatibility.Tests.Clients;

/// <summary>The console in Chromium; the steps are in tests/console/tour.js.</summary>
public sealed class BrowserTests
{
    [BrowserFact]
    public async Task A_visitor_logs_in_and_works_with_every_page() => (await CommandResult.RunAsync(
        "bash", ["tests/console/run", "tour", $"{Ports.Next()}", $"{Ports.Next()}", $"{Ports.Next()}"],
        environment: new Dictionary<string, string> { ["BROKER_HOME"] = Path.GetFullPath(Requirements.BrokerHome) },
        workingDirectory: Requirements.RepositoryRoot)).Succeeded();
}

internal sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute() =>
        Skip = Requirements.OnPath("chromium") ? ClientPrograms.NoKafkaJs ?? Requirements.NoBrokerExecutable : "chromium is not installed";
}
