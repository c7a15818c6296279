using System.Xml;
using System.Xml.Linq;

namespace KafkaCompatBroker.Suite.Reports;

/// <summary>The results in the format that CI servers read: a test suite for each target and feature.</summary>
internal static class JUnitXml
{
    public static XDocument Of(IReadOnlyList<TargetResults> targets) => new(new XElement(
        "testsuites",
        Counts("compatibility", [.. targets.SelectMany(target => target.Results)]),
        from target in targets
        from feature in target.Results.GroupBy(result => result.Feature).OrderBy(feature => feature.Key, StringComparer.Ordinal)
        let name = $"{target.Name}: {feature.Key}"
        select new XElement(
            "testsuite",
            Counts(name, [.. feature]),
            feature.OrderBy(result => result.Title, StringComparer.Ordinal).Select(result => Case(name, result)))));

    private static XAttribute[] Counts(string name, Result[] results) =>
    [
        new("name", Legal(name)),
        new("tests", results.Length),
        new("failures", results.Count(result => result.Outcome == Outcome.Failed)),
        new("errors", 0),
        new("skipped", results.Count(result => result.Outcome is Outcome.Skipped or Outcome.NotOffered)),
        new("time", Math.Round(results.Sum(result => result.Duration.TotalSeconds), 3)),
    ];

    private static XElement Case(string suite, Result result) => new(
        "testcase",
        new XAttribute("classname", Legal(suite)),
        new XAttribute("name", result.Title),
        new XAttribute("time", Math.Round(result.Duration.TotalSeconds, 3)),
        result.Outcome switch
        {
            Outcome.Passed => null,
            Outcome.RefusalPassed => new XElement("system-out", "Only requests that must be refused were sent."),
            Outcome.Failed => new XElement("failure", new XAttribute("message", Legal(result.Detail.Split('\n')[0])), Legal(result.Detail)),
            _ => new XElement("skipped", new XAttribute("message", Legal(result.Detail))),
        });

    // The text of a broken response may hold characters that XML cannot.
    private static string Legal(string text) => string.Concat(text.Select(letter => XmlConvert.IsXmlChar(letter) ? letter : '?'));
}
