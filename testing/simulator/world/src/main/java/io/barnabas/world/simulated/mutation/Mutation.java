package io.barnabas.world.simulated.mutation;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A bug put into the program on purpose.
 *
 * @param changes put the bug in, by class; each fails if its class no longer has the code
 */
public record Mutation(Map<String, Change> changes) {
  private static final ClassDesc ACTIVE =
      ClassDesc.of("io.barnabas.world.simulated.mutation.ActiveMutation");

  /** Changes the bytes of a class. */
  @FunctionalInterface
  public interface Change {
    /**
     * The class with the bug.
     *
     * @param number the bug is active while {@link ActiveMutation#number} is this
     */
    byte[] apply(byte[] original, int number);
  }

  private Mutation(String className, Change change) {
    this(Map.of(className, change));
  }

  /** Both bugs at once, for a rule that the program keeps in several places. */
  public Mutation and(Mutation other) {
    Map<String, Change> both = new HashMap<>(changes);
    other.changes.forEach((className, change) ->
        both.merge(
            className,
            change,
            (first, second) ->
                (original, number) -> second.apply(first.apply(original, number), number)));
    return new Mutation(Map.copyOf(both));
  }

  /**
   * A method does something else.
   *
   * @param body its new code, to the return
   */
  public static Mutation body(String className, String method, Consumer<CodeBuilder> body) {
    return new Mutation(
        className,
        (original, number) -> {
          AtomicInteger found = new AtomicInteger();
          CodeTransform code =
              new CodeTransform() {
                @Override
                public void atStart(CodeBuilder builder) {
                  ifActive(builder, number).ifThen(Opcode.IF_ICMPEQ, body::accept);
                }

                @Override
                public void accept(CodeBuilder builder, CodeElement element) {
                  builder.with(element);
                }
              };
          byte[] mutated =
              transform(original, ClassTransform.transformingMethodBodies(is(method, found), code));
          require(found, className + "." + method);
          return mutated;
        });
  }

  /**
   * Replaces calls in a method with other code.
   *
   * @param owner the class of the method called, as the caller knows it
   * @param called the name of the method called
   * @param instead takes the call's arguments from the stack, and leaves the call's result there
   */
  public static Mutation call(
      String className,
      String method,
      ClassDesc owner,
      String called,
      Consumer<CodeBuilder> instead) {
    return replace(
        className,
        method,
        "call of " + owner.displayName() + "." + called,
        element ->
            element instanceof InvokeInstruction invoke
                && invoke.name().equalsString(called)
                && invoke.owner().asSymbol().equals(owner),
        instead);
  }

  /** Replaces an int constant in a method with another one. */
  public static Mutation constant(String className, String method, int right, int wrong) {
    return replace(
        className,
        method,
        "constant " + right,
        element ->
            element instanceof ConstantInstruction constant
                && constant.constantValue().equals(right),
        code -> code.loadConstant(wrong));
  }

  private static Mutation replace(
      String className,
      String method,
      String what,
      Predicate<CodeElement> isReplaced,
      Consumer<CodeBuilder> instead) {
    return new Mutation(
        className,
        (original, number) -> {
          AtomicInteger found = new AtomicInteger();
          AtomicInteger replaced = new AtomicInteger();
          CodeTransform code =
              (builder, element) -> {
                if (isReplaced.test(element)) {
                  replaced.incrementAndGet();
                  ifActive(builder, number)
                      .ifThenElse(
                          Opcode.IF_ICMPEQ, instead::accept, unchanged -> unchanged.with(element));
                } else {
                  builder.with(element);
                }
              };
          byte[] mutated =
              transform(original, ClassTransform.transformingMethodBodies(is(method, found), code));
          require(found, className + "." + method);
          require(replaced, what + " in " + className + "." + method);
          return mutated;
        });
  }

  /** Puts two numbers on the stack that are equal while the bug is active. */
  private static CodeBuilder ifActive(CodeBuilder builder, int number) {
    return builder.getstatic(ACTIVE, "number", ConstantDescs.CD_int).loadConstant(number);
  }

  private static Predicate<MethodModel> is(String method, AtomicInteger found) {
    return model -> {
      boolean is = model.methodName().equalsString(method) && model.code().isPresent();
      if (is) {
        found.incrementAndGet();
      }
      return is;
    };
  }

  private static byte[] transform(byte[] original, ClassTransform transform) {
    ClassFile files = ClassFile.of();
    ClassModel model = files.parse(original);
    return files.transformClass(model, transform);
  }

  private static void require(AtomicInteger found, String what) {
    if (found.get() == 0) {
      throw new IllegalStateException("There is no " + what + " any more");
    }
  }
}
