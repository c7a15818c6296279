namespace KafkaCompatBroker.Testing;

/// <summary>The pages of the manual that tests generate.</summary>
public static class GeneratedPage
{
    /// <summary>The text of a page. With UPDATE_DOCS=1, the generated text is written to it first.</summary>
    public static string Current(string name, string generated)
    {
        string path = Path.Combine(Folders.Repository, "docs", "reference", name);
        if (Environment.GetEnvironmentVariable("UPDATE_DOCS") == "1") File.WriteAllText(path, generated);
        return File.ReadAllText(path);
    }
}
