using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Schemas.Json;

/// <summary>Rewrites the names in <c>\p{...}</c> that JavaScript and Java have. .NET knows only the short names of categories.</summary>
internal static partial class UnicodeProperties
{
    private static readonly Dictionary<string, string> Categories = Table("""
        Letter=L Uppercase_Letter=Lu Lowercase_Letter=Ll Titlecase_Letter=Lt Modifier_Letter=Lm Other_Letter=Lo
        Mark=M Combining_Mark=M Nonspacing_Mark=Mn Spacing_Mark=Mc Enclosing_Mark=Me
        Number=N Decimal_Number=Nd digit=Nd Letter_Number=Nl Other_Number=No
        Punctuation=P punct=P Connector_Punctuation=Pc Dash_Punctuation=Pd Open_Punctuation=Ps Close_Punctuation=Pe
        Initial_Punctuation=Pi Final_Punctuation=Pf Other_Punctuation=Po
        Symbol=S Math_Symbol=Sm Currency_Symbol=Sc Modifier_Symbol=Sk Other_Symbol=So
        Separator=Z Space_Separator=Zs Line_Separator=Zl Paragraph_Separator=Zp
        Other=C Control=Cc cntrl=Cc Format=Cf Surrogate=Cs Private_Use=Co Unassigned=Cn
        """);

    /// <summary>The members of a character class. The names from POSIX cover only ASCII, as in Java.</summary>
    private static readonly Dictionary<string, string> Classes = Table("""
        Any=\s\S ASCII=\x00-\x7F Alphabetic=\p{L}\p{Nl} Cased_Letter=\p{Lu}\p{Ll}\p{Lt} LC=\p{Lu}\p{Ll}\p{Lt} White_Space=\s
        Uppercase=\p{Lu} Lowercase=\p{Ll} Alpha=A-Za-z Upper=A-Z Lower=a-z Digit=0-9 Alnum=A-Za-z0-9 XDigit=0-9A-Fa-f
        Punct=!-/:-@\[-`{-~ Graph=!-~ Print=\x20-~ Blank=\x20\t Space=\x20\t-\r Cntrl=\x00-\x1F\x7F
        """);

    /// <summary>Other names stay as they are, and are refused when the expression is built.</summary>
    public static string Rewrite(string pattern)
    {
        bool isInClass = false;
        return Token().Replace(pattern, token =>
        {
            if (token.Value is "[" or "]") isInClass = token.Value == "[";
            if (!token.Groups[1].Success) return token.Value;
            string name = token.Groups[1].Value;
            bool isNegated = token.Value[1] == 'P';
            if (!Classes.TryGetValue(name, out string? members)) return $"{token.Value[..3]}{Categories.GetValueOrDefault(name, name)}}}";
            return !isInClass ? $"[{(isNegated ? "^" : "")}{members}]" : isNegated ? token.Value : members;
        });
    }

    private static Dictionary<string, string> Table(string entries) => entries
        .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
        .Select(static entry => entry.Split('=')).ToDictionary(static entry => entry[0], static entry => entry[1]);

    [GeneratedRegex(@"\\[pP]\{(?:gc=|General_Category=|Is(?=[A-Z][a-z]?\}|Alphabetic|Letter))?(\w+)\}|\\.|[\[\]]")]
    private static partial Regex Token();
}
