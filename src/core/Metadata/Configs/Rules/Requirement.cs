using System.Globalization;

namespace KafkaCompatBroker.Metadata.Configs.Rules;

/// <summary>One condition of a topic rule, such as <c>retention.ms&lt;=604800000</c> or <c>cleanup.policy=delete|compact</c>.</summary>
internal sealed class Requirement
{
    public const string Partitions = "partitions";
    public const string ReplicationFactor = "replication.factor";

    private static readonly string[] Operators = [">=", "<=", "!=", ">", "<", "="];

    private readonly ConfigDefinition _definition;
    private readonly string _operator;
    private readonly object?[] _operands;

    /// <exception cref="FormatException">The text is not a condition on a topic.</exception>
    public Requirement(string text)
    {
        int at = text.AsSpan().IndexOfAny("<>!=");
        _operator = Array.Find(Operators, candidate => at > 0 && text.AsSpan(at).StartsWith(candidate, StringComparison.Ordinal))
            ?? throw new FormatException($"expected PROPERTY, one of {string.Join(' ', Operators)}, and a value, not '{text}'");
        string name = text[..at].Trim();
        _definition = name is Partitions or ReplicationFactor
            ? new(name, ConfigType.Int, null, ConfigImportance.Low, ConfigUpdateMode.ReadOnly, null)
            : ConfigDefinitions.Topic.Find(name)
                ?? throw new FormatException($"{name} is neither {Partitions}, {ReplicationFactor} nor a topic property");
        string[] operands = text[(at + _operator.Length)..].Split('|', StringSplitOptions.TrimEntries);
        if (!IsEquality && (operands.Length > 1 || _definition.Type is not (ConfigType.Int or ConfigType.Long or ConfigType.Double)))
        {
            throw new FormatException($"{_operator} in '{text}' needs a numeric property and one number");
        }

        _operands = Array.ConvertAll(operands, ParseOperand);
        Text = $"{name}{_operator}{string.Join('|', operands)}";
    }

    public string Property => _definition.Name;

    public string Text { get; }

    private bool IsEquality => _operator is "=" or "!=";

    /// <param name="text">The value in force.</param>
    public bool Holds(string? text)
    {
        _definition.Read(text, out object? value);
        if (IsEquality) return Array.Exists(_operands, operand => AreEqual(operand, value)) == (_operator == "=");
        int order = NumberOf(value).CompareTo(NumberOf(_operands[0]));
        return _operator switch
        {
            ">=" => order >= 0,
            "<=" => order <= 0,
            ">" => order > 0,
            _ => order < 0,
        };
    }

    /// <summary>Whether a value means that nothing is ever deleted.</summary>
    public bool IsUnlimited(string? text) =>
        Property.Contains("retention.", StringComparison.Ordinal) && text is not null && text.StartsWith('-');

    private static bool AreEqual(object? left, object? right) =>
        left is string[] items && right is string[] others ? items.ToHashSet().SetEquals(others) : Equals(left, right);

    // A bound need not be a valid value itself, but an alternative that no topic can have is a typing error.
    private object? ParseOperand(string text) =>
        (IsEquality ? _definition.Parse(text, out object? value) : _definition.Read(text, out value)) is { } problem
            ? throw new FormatException(problem) : value;

    private decimal NumberOf(object? value) => IsUnlimited(ConfigText.Print(value)) ? decimal.MaxValue
        : value is double number ? (decimal)Math.Clamp(double.IsNaN(number) ? 0 : number, long.MinValue, long.MaxValue)
        : Convert.ToDecimal(value, CultureInfo.InvariantCulture);
}
