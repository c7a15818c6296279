using System.Globalization;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Messages;
using AlterableConfig = KafkaCompatBroker.Protocol.Messages.IncrementalAlterConfigsRequest.AlterableConfig;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>The BROKER_LOGGER resource (KIP-412): levels of this node's loggers under Kafka's names, kept until the node stops.</summary>
public sealed class LoggerConfigs(int nodeId, LoggerLevels levels)
{
    private static readonly string[] Levels = ["DEBUG", "ERROR", "FATAL", "INFO", "TRACE", "WARN"];

    /// <summary>Every logger and its level, by name.</summary>
    public IEnumerable<(string Name, string Level)> All => levels.All.Select(static entry => (entry.Name, LevelNames.Of(entry.Level)));

    /// <summary>Applies all changes of the resource, or none and returns the error.</summary>
    public (ErrorCode Code, string? Message) Alter(IncrementalAlterConfigsRequest.AlterConfigsResource resource, bool validateOnly)
    {
        if (!int.TryParse(resource.ResourceName, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id))
        {
            return (ErrorCode.InvalidRequest, $"Node id must be an integer, but it is: {resource.ResourceName}");
        }

        if (id != nodeId) return (ErrorCode.InvalidRequest, $"Unexpected node id. Expected {nodeId}, but received {resource.ResourceName}");
        foreach (AlterableConfig config in resource.Configs)
        {
            if (Check(config) is { } problem) return problem;
        }
        if (validateOnly) return (ErrorCode.None, null);
        foreach (AlterableConfig config in resource.Configs)
        {
            if (config.Operation() == ConfigOperation.Delete) levels.Unset(config.Name);
            else levels.Set(config.Name, LevelNames.Parse(config.Value!)!.Value);
        }
        return (ErrorCode.None, null);
    }

    private (ErrorCode Code, string? Message)? Check(AlterableConfig config)
    {
        if (config.Operation() is ConfigOperation.Append or ConfigOperation.Subtract)
        {
            string verb = config.Operation() == ConfigOperation.Append ? "APPEND" : "SUBTRACT";
            return (ErrorCode.InvalidRequest, $"{verb} operation is not allowed for the BROKER_LOGGER resource");
        }

        if (!Enum.IsDefined(config.Operation()))
        {
            return (ErrorCode.InvalidRequest,
                $"Unknown operation type {config.ConfigOperation} is not allowed for the BROKER_LOGGER resource");
        }

        if (!levels.Exists(config.Name)) return (ErrorCode.InvalidConfig, $"Logger {config.Name} does not exist!");
        if (config.Operation() == ConfigOperation.Delete)
        {
            return config.Name == KafkaLoggers.Root
                ? (ErrorCode.InvalidRequest, "Removing the log level of the root logger is not allowed") : null;
        }

        return Levels.Contains(config.Value, StringComparer.Ordinal)
            ? null
            : (ErrorCode.InvalidConfig,
                $"Cannot set the log level of {config.Name} to {config.Value} as it is not a supported log level. Valid log levels are "
                + $"{string.Join(", ", Levels)}");
    }
}
