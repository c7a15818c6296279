using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace KafkaCompatBroker.Analyzers;

/// <summary>Reports asynchronous work whose exception would be lost, or would end the process that embeds a node.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class DroppedTaskAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "KCB1001", "Asynchronous work needs a supervisor", "Await this work, or say what its failure means by a method of SupervisedTasks",
        "Reliability", DiagnosticSeverity.Error, isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rule);

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(
            Check, OperationKind.ExpressionStatement, OperationKind.AnonymousFunction, OperationKind.LocalFunction,
            OperationKind.MethodBody);
    }

    private static void Check(OperationAnalysisContext context)
    {
        bool isDropped = context.Operation switch
        {
            IExpressionStatementOperation { Operation: IAssignmentOperation assignment } =>
                assignment.Target is IDiscardOperation && IsTask(assignment.Type),
            IExpressionStatementOperation statement => statement.Operation is not IAwaitOperation && IsTask(statement.Operation.Type),
            IAnonymousFunctionOperation function => IsAsyncVoid(function.Symbol),
            ILocalFunctionOperation function => IsAsyncVoid(function.Symbol),
            _ => IsAsyncVoid(context.ContainingSymbol),
        };
        if (isDropped) context.ReportDiagnostic(Diagnostic.Create(Rule, context.Operation.Syntax.GetLocation()));
    }

    private static bool IsAsyncVoid(ISymbol symbol) => symbol is IMethodSymbol { IsAsync: true, ReturnsVoid: true };

    private static bool IsTask(ITypeSymbol? type) => type is { Name: "Task" or "ValueTask", ContainingNamespace.Name: "Tasks" };
}
