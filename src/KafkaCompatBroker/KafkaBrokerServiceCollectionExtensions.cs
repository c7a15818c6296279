using KafkaCompatBroker.Setup;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace KafkaCompatBroker;

/// <summary>Adds a broker to a .NET host.</summary>
public static class KafkaBrokerServiceCollectionExtensions
{
    /// <summary>
    /// Runs a broker as a hosted service. It starts before the services that are added after this call, and shuts down cleanly after them.
    /// Also adds the health check <c>kafka-broker</c>, and registers <see cref="KafkaBroker"/> so that other services can get its address.
    /// A service that asks for it before the host starts, as in the constructor of a hosted service, starts the broker.
    /// </summary>
    /// <param name="services">The services of the host.</param>
    /// <param name="configure">Adjusts the options after they are read from the configuration.</param>
    /// <param name="section">
    /// The configuration section with the <see cref="KafkaBrokerOptions"/>. An unknown entry fails the start, except in the root, whose
    /// name is empty.
    /// </param>
    public static IServiceCollection AddKafkaBroker(
        this IServiceCollection services, Action<KafkaBrokerOptions>? configure = null, string section = "KafkaBroker")
    {
        services.AddOptions<KafkaBrokerOptions>()
            .Configure<IConfiguration>(
                (options, root) => OptionsSection.Read(section.Length == 0 ? root : root.GetSection(section), options))
            .Configure(configure ?? (static _ => { }));
        services.AddSingleton<HostedBroker>();
        services.AddHostedService(static provider => provider.GetRequiredService<HostedBroker>());
        services.AddSingleton(static provider => provider.GetRequiredService<HostedBroker>().Broker);
        services.AddHealthChecks().AddCheck<BrokerHealthCheck>("kafka-broker");
        return services;
    }
}
