using System.Security.Cryptography;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>Reads and changes properties, quotas and passwords. In a change, a value of null removes the setting.</summary>
public static class ConfigRequests
{
    private const int SaltBytes = 32;

    /// <summary>Asks for the given keys of each resource, or for all.</summary>
    public static DescribeConfigsRequest Describe(ConfigResourceType type, IEnumerable<string> names, string[]? keys = null) => new()
    {
        Resources = names.ToArray(name => new DescribeConfigsRequest.DescribeConfigsResource
        {
            ResourceType = (sbyte)type,
            ResourceName = name,
            ConfigurationKeys = keys,
        }),
    };

    public static IncrementalAlterConfigsRequest Alter(
        ConfigResourceType type, string name, IEnumerable<(string Name, string? Value)> changes)
    {
        var configs = changes.ToArray(static change => new IncrementalAlterConfigsRequest.AlterableConfig
        {
            Name = change.Name,
            Value = change.Value ?? "",
            ConfigOperation = (sbyte)(change.Value is null ? ConfigOperation.Delete : ConfigOperation.Set),
        });
        return new() { Resources = [new() { ResourceType = (sbyte)type, ResourceName = name, Configs = configs }] };
    }

    /// <summary>A part of the entity without a name stands for the default.</summary>
    public static AlterClientQuotasRequest AlterQuotas(
        IEnumerable<(string Type, string? Name)> entity, IEnumerable<(string Name, double? Value)> changes)
    {
        var parts =
            entity.ToArray(static part => new AlterClientQuotasRequest.EntityData { EntityType = part.Type, EntityName = part.Name });
        var operations = changes.ToArray(static change =>
            new AlterClientQuotasRequest.OpData { Key = change.Name, Value = change.Value ?? 0, Remove = change.Value is null });
        return new() { Entries = [new() { Entity = parts, Ops = operations }] };
    }

    /// <summary>Hashes a password with a new salt.</summary>
    public static AlterUserScramCredentialsRequest.ScramCredentialUpsertion Credential(
        string user, string password, ScramHash hash, int iterations)
    {
        byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
        byte[] salted = hash.Salt(password, salt, iterations);
        return new() { Name = user, Mechanism = hash.Number, Iterations = iterations, Salt = salt, SaltedPassword = salted };
    }
}
