using System.Collections.Immutable;
using static KafkaCompatBroker.Protocol.Messages.IncrementalAlterConfigsRequest;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>What IncrementalAlterConfigs does to a property (KIP-339). A request may hold any other number.</summary>
public enum ConfigOperation : sbyte
{
    Set = 0,
    Delete = 1,
    Append = 2,
    Subtract = 3,
}

public static class ConfigOperations
{
    public static ConfigOperation Operation(this AlterableConfig change) => (ConfigOperation)change.ConfigOperation;

    /// <summary>The properties of a resource after the changes. The controller stores these, and a broker validates them first.</summary>
    /// <param name="currentList">Gives the value to append to or to subtract from, by the property's name.</param>
    public static ImmutableSortedDictionary<string, string> Apply(
        ImmutableSortedDictionary<string, string> configs, AlterableConfig[] changes, Func<string, string?> currentList)
    {
        foreach (AlterableConfig change in changes)
        {
            configs = change.Operation() switch
            {
                ConfigOperation.Set => configs.SetItem(change.Name, change.Value ?? ""),
                ConfigOperation.Delete => configs.Remove(change.Name),
                _ => configs.SetItem(change.Name, ChangeList(currentList(change.Name) ?? "", change)),
            };
        }

        return configs;
    }

    private static string ChangeList(string list, AlterableConfig change)
    {
        List<string> items = [.. ConfigText.SplitList(list)];
        foreach (string item in ConfigText.SplitList(change.Value ?? ""))
        {
            if (change.Operation() != ConfigOperation.Append) items.Remove(item);
            else if (!items.Contains(item)) items.Add(item);
        }

        return string.Join(',', items);
    }
}
