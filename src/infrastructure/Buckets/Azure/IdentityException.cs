using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.Azure;

/// <summary>There is no token. The message holds no secret. It is no <see cref="IOException"/>, which the SDK would retry.</summary>
internal sealed class IdentityException(string message, ObjectStoreError error = ObjectStoreError.Refused) : Exception(message)
{
    public ObjectStoreError Error => error;

    /// <summary>The pause that the issuer has asked for.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
