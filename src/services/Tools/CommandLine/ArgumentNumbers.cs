using System.Globalization;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>The values of options as whole numbers; null for an option that was not given.</summary>
internal static class ArgumentNumbers
{
    /// <exception cref="UsageFailure">The value is not a whole number.</exception>
    public static long? Number(this CommandArguments given, string name) => given.Value(name) switch
    {
        null => null,
        var text when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) => number,
        var text => throw new UsageFailure($"argument --{name}: could not convert '{text}' to a number"),
    };

    /// <exception cref="UsageFailure">The value is not a whole number of 32 bits.</exception>
    public static int? Int(this CommandArguments given, string name) => given.Number(name) is < int.MinValue or > int.MaxValue
        ? throw new UsageFailure($"argument --{name}: {given.Value(name)} is out of range")
        : (int?)given.Number(name);

    /// <exception cref="UsageFailure">The value is not above 0.</exception>
    public static long? Positive(this CommandArguments given, string name) =>
        given.Number(name) <= 0 ? throw new UsageFailure($"--{name} should be greater than zero.") : given.Number(name);
}
