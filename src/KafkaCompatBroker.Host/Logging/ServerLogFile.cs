using KafkaCompatBroker.Broker.Logging;

namespace KafkaCompatBroker.Host.Logging;

/// <summary>server.log in the directory that LOG_DIR names.</summary>
internal sealed class ServerLogFile(string directory, long fileBytes = 100 * 1024 * 1024, int rolledFiles = 9)
    : RollingFile(Path.Combine(directory, "server.log"), fileBytes, rolledFiles)
{
    /// <summary>Null when the variable is not set.</summary>
    public static ServerLogFile? In(string? directory) => string.IsNullOrEmpty(directory) ? null : new(directory);
}
