package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LuaTable;
import heartwood.lua.runtime.Values;

/**
 * The {@code math} library. It uses {@link StrictMath}, so results are the same on every machine.
 */
final class MathLibrary {
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  private static final int NEAR_EXPONENT = 18;
  private static final int NEAR_STEPS = 10;
  private static final int FAR_STEPS = 60;
  private static final int LOWER_FAR_STEPS = 30;

  private MathLibrary() {}

  static LuaTable create() {
    return new Functions(new LuaTable())
        .add("abs", call -> Math.abs(call.number(1)))
        .add("acos", call -> StrictMath.acos(charged(call, 1)))
        .add("asin", call -> StrictMath.asin(charged(call, 1)))
        .add("atan", call -> StrictMath.atan(charged(call, 1)))
        .add("atan2", call -> StrictMath.atan2(charged(call, 1), call.number(2)))
        .add("ceil", call -> Math.ceil(call.number(1)))
        .add("cos", call -> StrictMath.cos(charged(call, 1)))
        .add("cosh", call -> StrictMath.cosh(charged(call, 1)))
        .add("deg", call -> call.number(1) / RADIANS_PER_DEGREE)
        .add("exp", call -> StrictMath.exp(charged(call, 1)))
        .add("floor", call -> Math.floor(call.number(1)))
        .add("fmod", call -> charged(call, 1) % charged(call, 2))
        .add("frexp", MathLibrary::frexp)
        .add("ldexp", call -> ldexp(call.number(1), call.integer(2)))
        .add("log", call -> StrictMath.log(charged(call, 1)))
        .add("log10", call -> StrictMath.log10(charged(call, 1)))
        .add("max", MathLibrary::max)
        .add("min", MathLibrary::min)
        .add("mod", call -> charged(call, 1) % charged(call, 2))
        .add("modf", MathLibrary::modf)
        .add("pow", call -> StrictMath.pow(charged(call, 1), charged(call, 2)))
        .add("rad", call -> call.number(1) * RADIANS_PER_DEGREE)
        .add("random", MathLibrary::random)
        .add("randomseed", MathLibrary::seed)
        .add("sin", call -> StrictMath.sin(charged(call, 1)))
        .add("sinh", call -> StrictMath.sinh(charged(call, 1)))
        .add("sqrt", call -> Math.sqrt(call.number(1)))
        .add("tan", call -> StrictMath.tan(charged(call, 1)))
        .add("tanh", call -> StrictMath.tanh(charged(call, 1)))
        .set("huge", Double.POSITIVE_INFINITY)
        .set("pi", Math.PI)
        .table();
  }

  /** An argument of a slow function. One that is far from 1 must be reduced, which takes longer. */
  private static double charged(Arguments call, int position) {
    double number = call.number(position);
    boolean isFar = number != 0 && Math.abs(Math.getExponent(number)) > NEAR_EXPONENT;
    call.meter().compute(isFar ? FAR_STEPS : NEAR_STEPS, isFar ? LOWER_FAR_STEPS : NEAR_STEPS);
    return number;
  }

  private static Object max(Arguments call) {
    double best = call.number(1);
    for (int i = 2; i <= call.count(); i++) {
      double number = call.number(i);
      best = number > best ? number : best;
    }
    return best;
  }

  private static Object min(Arguments call) {
    double best = call.number(1);
    for (int i = 2; i <= call.count(); i++) {
      double number = call.number(i);
      best = number < best ? number : best;
    }
    return best;
  }

  private static Object modf(Arguments call) {
    double number = call.number(1);
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    double fraction = Double.isInfinite(number) ? 0 : number - whole;
    return Values.of(whole, Math.copySign(fraction, number));
  }

  private static Object frexp(Arguments call) {
    double number = call.number(1);
    if (number == 0 || Double.isNaN(number) || Double.isInfinite(number)) {
      return Values.of(number, 0.0);
    }
    boolean isSubnormal = Math.abs(number) < Double.MIN_NORMAL;
    double normal = isSubnormal ? number * 0x1p54 : number;
    int exponent = Math.getExponent(normal) + 1;
    double mantissa = Math.scalb(normal, -exponent);
    return Values.of(mantissa, (double) (isSubnormal ? exponent - 54 : exponent));
  }

  private static double ldexp(double mantissa, long exponent) {
    return Math.scalb(mantissa, (int) Math.max(-5000, Math.min(5000, exponent)));
  }

  private static Object random(Arguments call) {
    double chance = call.state().attachment(Random.class, Random::new).next();
    switch (call.count()) {
      case 0 -> {
        return chance;
      }
      case 1 -> {
        long limit = call.integer(1);
        if (limit < 1) {
          throw call.error(1, "interval is empty");
        }
        return Math.floor(chance * limit) + 1;
      }
      case 2 -> {
        long first = call.integer(1);
        long last = call.integer(2);
        if (first > last) {
          throw call.error(2, "interval is empty");
        }
        return Math.floor(chance * (last - first + 1)) + first;
      }
      default -> throw call.error("wrong number of arguments");
    }
  }

  private static Object seed(Arguments call) {
    call.state()
        .attachment(Random.class, Random::new)
        .seed(Integer.toUnsignedLong((int) call.integer(1)));
    return Values.NONE;
  }
}
