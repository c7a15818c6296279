using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KafkaCompatBroker.Tests;

public sealed class HostTests
{
    [Fact]
    public async Task A_host_runs_the_broker_that_its_configuration_describes()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["KafkaBroker:Properties:auto.create.topics.enable"] = "false",
            ["KafkaBroker:Topics:0:Name"] = "orders",
            ["KafkaBroker:Topics:0:Partitions"] = "2",
            ["KafkaBroker:Topics:0:Properties:cleanup.policy"] = "compact",
        });
        builder.Services.AddKafkaBroker(options => options.Properties["node.id"] = "7");
        using IHost host = builder.Build();
        HealthCheckService health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.Equal(HealthStatus.Unhealthy, (await health.CheckHealthAsync()).Status);

        await host.StartAsync();

        KafkaBroker broker = host.Services.GetRequiredService<KafkaBroker>();
        Assert.Equal(7, broker.NodeId);
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);
        await Assert.ThrowsAsync<KafkaBrokerException>(() => broker.CreateTopicAsync(new KafkaTopic { Name = "orders" }));

        await host.StopAsync();

        Assert.False(broker.IsRunning);
        Assert.Equal(HealthStatus.Unhealthy, (await health.CheckHealthAsync()).Status);
    }

    [Theory]
    [InlineData("Acls:0:Operation=Reed", "KafkaBroker:Acls:0:Operation is 'Reed', not one of All, Read")]
    [InlineData("Acls:0:Operation=Read,Write", "is 'Read,Write', not one of")]
    [InlineData("Acls:0:Operation=99", "is '99', not one of")]
    [InlineData("Acls:0:Deny=yes", "KafkaBroker:Acls:0:Deny is 'yes', not true or false.")]
    [InlineData("Acls:0:Denny=true", "did you mean 'Deny'?")]
    [InlineData("Acls:1:Principal=User:bob", "KafkaBroker:Acls:1 needs a Principal and an Operation.")]
    [InlineData("Acl:0:Principal=User:bob", "KafkaBroker:Acl is unknown")]
    [InlineData("Users=alice", "KafkaBroker:Users must be an object or a list")]
    [InlineData("Users:alice:password=secret", "KafkaBroker:Users:alice must be a single value")]
    [InlineData("Topics:0:Partitions=two", "is 'two', not a number")]
    public async Task An_entry_that_cannot_be_read_fails_the_start(string setting, string problem)
    {
        using IHost host = Builder("Acls:0:Principal=User:alice", "Acls:0:Topic=t", "Acls:0:Operation=read", setting).Build();

        Assert.Contains(problem, (await Assert.ThrowsAsync<KafkaBrokerException>(() => host.StartAsync())).Message);
    }

    [Fact]
    public async Task The_root_can_be_the_section_and_a_missing_password_is_refused()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection([new("AllowedHosts", "*"), new("Users:alice", null)]);
        builder.Services.AddKafkaBroker(section: "");
        using IHost host = builder.Build();

        Assert.Contains("Users:alice has no value", (await Assert.ThrowsAsync<KafkaBrokerException>(() => host.StartAsync())).Message);
    }

    [Fact]
    public async Task A_hosted_service_takes_the_broker_and_a_host_that_fails_stops_it()
    {
        HostApplicationBuilder builder = Builder();
        builder.Services.AddHostedService<FailingWorker>();
        IHost host = builder.Build();
        Assert.Contains("127.0.0.1:", (await Assert.ThrowsAsync<NotSupportedException>(() => host.StartAsync())).Message);
        KafkaBroker broker = host.Services.GetRequiredService<KafkaBroker>();

        host.Dispose();

        Assert.False(broker.IsRunning);
    }

    [Fact]
    public async Task A_host_that_is_disposed_without_a_stop_frees_the_directory()
    {
        DirectoryInfo data = Directory.CreateTempSubdirectory("hosted-");
        for (int hosts = 0; hosts < 2; hosts++)
        {
            using IHost host = Builder($"DataDirectory={data.FullName}").Build();
            await host.StartAsync();
            Assert.Equal(HealthStatus.Healthy, (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);
        }

        data.Delete(recursive: true);
    }

    private static HostApplicationBuilder Builder(params string[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddCommandLine([.. settings.Select(static setting => "KafkaBroker:" + setting)]);
        builder.Services.AddKafkaBroker();
        return builder;
    }

    private sealed class FailingWorker(KafkaBroker broker) : IHostedService
    {
        private readonly string _servers = broker.BootstrapServers;

        public Task StartAsync(CancellationToken cancellationToken) => throw new NotSupportedException(_servers);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
