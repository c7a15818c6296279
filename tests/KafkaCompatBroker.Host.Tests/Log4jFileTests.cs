using System.Collections;
using KafkaCompatBroker.Host.Configuration;

namespace KafkaCompatBroker.Host.Tests;

public sealed class Log4jFileTests
{
    private const string Yaml = """
        ---
        Configuration:
          Properties:
            Property:
              - name: quiet
                value: "WARN"
          Appenders:
            Console:
              name: out
              level: TRACE
          Loggers:
            Root:
              level: ${quiet}
              AppenderRef:
                - ref: out
                  level: TRACE
            Logger:
            - AppenderRef:
                ref: out
              level: 'debug' # for now
              name: kafka.server
        #   - name: kafka.log
        #     level: TRACE
            - name: without.level
            - name: a.B$C
              level: "${env:LEVEL:-INFO}"
        """;

    private const string FlowYaml = """
        Configuration:
          Loggers: { Root: { level: WARN }, Logger: [{ name: kafka.server, level: debug }, { name: "a.B$C", level: ERROR }] }
        """;

    private const string Second = """
        rootLogger.level = ${sys:missing:-WARN}
        rootLogger.appenderRef.out.level = TRACE
        logger.one.level = ${sys:given}
        logger.one.name = kafka.server
        logger.two = ERROR, out
        logger.two.name = a.B$C
        """;

    private const string First = """
        quiet=WARN
        log4j.rootLogger=${quiet}, out
        log4j.logger.kafka.server=debug
        log4j.logger.loud=LOUD
        log4j.logger.without.level=, out
        log4j.logger.a.B$C=ERROR,out
        """;

    [Theory]
    [InlineData("log4j2.configurationFile=", "log4j2.yaml", Yaml)]
    [InlineData("log4j2.configurationFile=", "log4j2.yml", FlowYaml)]
    [InlineData("log4j.configurationFile=/missing.yaml,file://", "log4j2.properties", Second)]
    [InlineData("log4j.configuration=file:", "log4j.properties", First)]
    public void The_levels_of_the_file_come_before_those_of_the_property(string option, string name, string text)
    {
        using var scratch = new ScratchDirectory();
        var given = new Hashtable { ["KAFKA_LOG4J_OPTS"] = $"-Dgiven=debug -D{option}{scratch.Write(name, text)}", ["LEVEL"] = "ERROR" };
        Assert.Equal(
            "root=WARN,kafka.server=debug,a.B$C=ERROR,root=INFO",
            NodePropertiesTests.Load(null, [new("log.levels", "root=INFO")], given)["log.levels"]);
    }

    [Theory]
    [InlineData("Configuration:\n  Loggers:\n    Logger: [\n", 3)]
    [InlineData("Configuration:\n  Loggers: [ a, b\n  Other: 1\n", 2)]
    [InlineData("Configuration:\n  Loggers: [\n    Root:\n      level: WARN\n    Logger:\n    - name: a\n", 2)]
    [InlineData("Configuration:\n  Loggers: {\n", 2)]
    [InlineData("Configuration:\n  Loggers: [a]\n  a: b: c\n", 3)]
    public void A_file_that_is_not_YAML_is_ignored_with_a_warning_that_has_the_line(string text, int line)
    {
        using ScratchDirectory scratch = new();
        string file = scratch.Write("log4j2.yaml", text);
        Findings findings = new();

        Dictionary<string, string> properties = NodeProperties.Load(
            new HostOptions(HostVerb.Start, null, [new("log.levels", "root=INFO")], AutoFormat: true, []),
            new Hashtable { ["KAFKA_LOG4J_OPTS"] = $"-Dlog4j2.configurationFile={file}" }, findings);

        Assert.Equal("root=INFO", properties["log.levels"]);
        Assert.Empty(findings.Errors);
        Assert.Contains($"{file} are ignored, because line {line} ", Assert.Single(findings.Warnings), StringComparison.Ordinal);
    }
}
