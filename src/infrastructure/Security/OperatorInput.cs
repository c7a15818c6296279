using System.Security.Cryptography;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security;

/// <summary>Reads files, keys and rules that the operator has configured, and reports failures as configuration errors.</summary>
internal static class OperatorInput
{
    /// <exception cref="BrokerConfigException">It cannot be read: one line that says where and why.</exception>
    public static T Read<T>(string where, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception cause) when (IsUnreadable(cause))
        {
            throw new BrokerConfigException($"{where}: {cause.Message.TrimEnd('.')}.");
        }
    }

    public static bool IsUnreadable(Exception cause) =>
        cause is FormatException or IOException or UnauthorizedAccessException or CryptographicException or ArgumentException;
}
