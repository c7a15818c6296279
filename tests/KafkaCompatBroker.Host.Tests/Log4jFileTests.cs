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
}
