using System.Globalization;
using System.Text;

namespace KafkaCompatBroker.Schemas.Values;

/// <summary>The place in a record that a codec has reached, such as <c>lines[2].price</c>. It bounds depth and work.</summary>
internal sealed class ValuePath(WorkBudget? budget = null)
{
    private readonly List<(string? Name, long Index)> _steps = [];

    public int Depth => _steps.Count;

    public void Enter(string name) => Enter((name, 0));

    public void Enter(long index) => Enter((null, index));

    public void Charge(long steps) => budget?.Charge(steps);

    public void Leave() => _steps.RemoveAt(_steps.Count - 1);

    /// <summary>A sentence about the current value. The problem begins with a verb.</summary>
    public string Describe(string problem) => _steps.Count == 0 ? $"The value {problem}." : $"The field '{this}' {problem}.";

    public InvalidPayloadException Reject(string problem) => new(Describe(problem));

    public override string ToString()
    {
        StringBuilder text = new();
        foreach ((string? name, long index) in _steps)
        {
            if (name is null) text.Append(CultureInfo.InvariantCulture, $"[{index}]");
            else text.Append(text.Length > 0 ? "." : "").Append(Excerpt.Of(name));
        }

        return text.ToString();
    }

    private void Enter((string? Name, long Index) step)
    {
        if (_steps.Count >= SchemaLimits.Depth) throw new InvalidPayloadException($"The value has more than {SchemaLimits.Depth} levels.");
        Charge(1);
        _steps.Add(step);
    }
}
