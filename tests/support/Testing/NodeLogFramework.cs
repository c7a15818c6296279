using System.Collections.Concurrent;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Adds the last lines that its nodes have logged to the output of a failed test. xunit tells neither a test nor a fixture of the
/// outcome, so this needs a framework. Directory.Build.targets names it for every project that references this one.
/// </summary>
public sealed class NodeLogFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly AsyncLocal<Action<string>?> Writer = new();

    /// <summary>Takes a line for the collection of the calling test or fixture. The tests of a collection run one at a time.</summary>
    internal static Action<string>? CurrentWriter => Writer.Value;

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> cases, IMessageSink results, ITestFrameworkExecutionOptions options)
        {
            using Runner runner = new(TestAssembly, cases, DiagnosticMessageSink, results, options);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> all, IMessageSink diagnostics, IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, all, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionAsync(
            IMessageBus bus, ITestCollection collection, IEnumerable<IXunitTestCase> cases, CancellationTokenSource cancellation)
        {
            using LoggingBus logging = new(bus);
            Writer.Value = logging.Write;
            return await base.RunTestCollectionAsync(logging, collection, cases, cancellation);
        }
    }

    private sealed class LoggingBus(IMessageBus inner) : IMessageBus
    {
        // Enough for the start and the stop of a cluster, and little beside what the tests of memory measure.
        private const int LinesMax = 300;

        private readonly ConcurrentQueue<string> _lines = [];

        public void Write(string line)
        {
            _lines.Enqueue(line);
            if (_lines.Count > LinesMax) _lines.TryDequeue(out _);
        }

        public bool QueueMessage(IMessageSinkMessage message)
        {
            if (message is ITestFinished) _lines.Clear();
            return inner.QueueMessage(message is not ITestFailed failed ? message : new TestFailed(
                failed.Test, failed.ExecutionTime, failed.Output + string.Join('\n', _lines), failed.ExceptionTypes, failed.Messages,
                failed.StackTraces, failed.ExceptionParentIndices));
        }

        public void Dispose() => _lines.Clear();
    }
}
