package dev.regent.simulation;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.UnionType;
import javax.lang.model.util.ElementFilter;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;

/**
 * Finds the places in source code that turn a value into text in Java's own notation: a {@code
 * Duration}, an {@code Optional}, an exception, or a record without a {@code toString} of its own.
 *
 * <p>Text for developers is exempt: log lines below INFO, and the exceptions and invariants that
 * report a bug.
 */
final class JavaNotationScanner extends TreePathScanner<Void, Void> {
  private static final Set<String> FORMATTING =
      Set.of("formatted", "format", "printf", "print", "println", "append", "valueOf");
  private static final Set<String> LOGGING = Set.of("info", "warn", "warning", "error");
  private static final Set<String> FOR_DEVELOPERS = Set.of("debug", "trace", "require");
  private static final Set<String> BUGS = Set.of("IllegalStateException", "AssertionError");

  private final Trees trees;
  private final List<String> found = new ArrayList<>();

  private JavaNotationScanner(JavacTask task) {
    this.trees = Trees.instance(task);
  }

  /** Returns each place as {@code File.java:LINE: expression}. */
  static List<String> scan(List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var problems = new DiagnosticCollector<JavaFileObject>();
    try (var files = compiler.getStandardFileManager(problems, null, null)) {
      List<String> options = List.of("-proc:none", "-cp", System.getProperty("java.class.path"));
      var units = files.getJavaFileObjectsFromPaths(sources);
      var task = (JavacTask) compiler.getTask(null, files, problems, options, null, units);
      var parsed = task.parse();
      task.analyze();
      if (problems.getDiagnostics().stream()
          .anyMatch(it -> it.getKind() == Diagnostic.Kind.ERROR)) {
        throw new AssertionError("The sources do not compile: " + problems.getDiagnostics());
      }
      JavaNotationScanner scanner = new JavaNotationScanner(task);
      parsed.forEach(unit -> scanner.scan(unit, null));
      return List.copyOf(scanner.found);
    }
  }

  @Override
  public Void visitBinary(BinaryTree tree, Void unused) {
    if (tree.getKind() == Tree.Kind.PLUS) {
      check(tree.getLeftOperand());
      check(tree.getRightOperand());
    }
    return super.visitBinary(tree, null);
  }

  @Override
  public Void visitNewClass(NewClassTree tree, Void unused) {
    return BUGS.contains(tree.getIdentifier().toString()) ? null : super.visitNewClass(tree, null);
  }

  @Override
  public Void visitMethodInvocation(MethodInvocationTree tree, Void unused) {
    if (tree.getMethodSelect() instanceof MemberSelectTree method) {
      String name = method.getIdentifier().toString();
      List<? extends ExpressionTree> arguments = tree.getArguments();
      if (FOR_DEVELOPERS.contains(name)) {
        return null;
      } else if (name.equals("toString") && arguments.isEmpty()) {
        check(method.getExpression());
      } else if (name.equals("getSimpleName")) {
        report(tree);
      } else if (FORMATTING.contains(name) && isCalledOn(method, "java\\.(lang|io)\\..*")) {
        arguments.forEach(this::check);
      } else if (LOGGING.contains(name) && isCalledOn(method, ".*(Logger|LoggingAdapter)")) {
        // An exception after the last placeholder is the stack trace of a bug, not a part of the
        // message.
        int placeholders = arguments.getFirst().toString().split("\\{}", -1).length - 1;
        arguments.stream().skip(1).limit(placeholders).forEach(this::check);
      }
    }
    return super.visitMethodInvocation(tree, null);
  }

  private boolean isCalledOn(MemberSelectTree method, String typePattern) {
    return type(method.getExpression()).toString().matches(typePattern);
  }

  private void check(ExpressionTree value) {
    if (printsAsJava(type(value))) {
      report(value);
    }
  }

  private TypeMirror type(ExpressionTree value) {
    return trees.getTypeMirror(new TreePath(getCurrentPath(), value));
  }

  private boolean printsAsJava(TypeMirror type) {
    if (type instanceof UnionType) {
      return true;
    }
    if (!(type instanceof DeclaredType declared
        && declared.asElement() instanceof TypeElement element)) {
      return false;
    }
    String name = element.getQualifiedName().toString();
    if (name.matches("java\\.time\\.Duration|java\\.util\\.Optional\\w*|java\\.lang\\.Throwable")) {
      return true;
    }
    if (name.startsWith("java.util.")) {
      return declared.getTypeArguments().stream().anyMatch(this::printsAsJava);
    }
    if (element.getKind() == ElementKind.RECORD) {
      return !hasOwnToString(element);
    }
    return element.getKind() == ElementKind.INTERFACE
        ? element.getPermittedSubclasses().stream().anyMatch(this::printsAsJava)
        : printsAsJava(element.getSuperclass());
  }

  /** The one that the compiler generates is final. */
  private static boolean hasOwnToString(TypeElement record) {
    return ElementFilter.methodsIn(record.getEnclosedElements()).stream()
        .filter(method -> method.getSimpleName().contentEquals("toString"))
        .anyMatch(method -> !method.getModifiers().contains(Modifier.FINAL));
  }

  private void report(Tree place) {
    CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
    long line =
        unit.getLineMap().getLineNumber(trees.getSourcePositions().getStartPosition(unit, place));
    Path file = Path.of(unit.getSourceFile().getName());
    found.add("%s:%d: %s".formatted(file.getFileName(), line, place));
  }
}
